package shop;
import io.holdfast.api.*;

@Branch("stock")
public interface Stock {
    @Try void reserve(String item);
    @Confirm void sell(String item);
    @Cancel void release(String item);
}
