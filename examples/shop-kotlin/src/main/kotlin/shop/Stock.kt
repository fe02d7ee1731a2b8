package shop

import io.holdfast.api.Branch
import io.holdfast.api.Cancel
import io.holdfast.api.Confirm
import io.holdfast.api.Try

@Branch("stock")
interface Stock {
    @Try fun reserve(item: String)

    @Confirm fun sell(item: String)

    @Cancel fun release(item: String)
}
