package io.holdfast.spring.converters;

import com.baomidou.mybatisplus.core.handlers.MetaObjectHandler;
import org.apache.ibatis.reflection.MetaObject;

/** A test scans this package. */
public final class OwnerFill implements MetaObjectHandler {

    public static final ThreadLocal<String> USER = new ThreadLocal<>();

    @Override
    public void insertFill(MetaObject row) {
        row.setValue("owner", USER.get());
    }

    @Override
    public void updateFill(MetaObject row) {
        insertFill(row);
    }
}
