package io.holdfast.spring;

import io.holdfast.api.RejectedException;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** Writes before it says no, so that a roll-back shows. */
class Warehouse implements Stock {

    private final JdbcTemplate db;

    Warehouse(DataSource db) {
        this.db = new JdbcTemplate(db);
        this.db.execute("create table stock (free int, held int)");
        this.db.update("insert into stock values (5, 0)");
    }

    @Override
    @Transactional
    public void reserve(String item) {
        db.update("update stock set free = free - 1, held = held + 1");
        if (item.equals("caviar")) {
            throw new RejectedException("sold out");
        }
    }

    @Override
    public void sell(String item) {
        db.update("update stock set held = held - 1");
    }

    @Override
    public void release(String item) {
        db.update("update stock set held = held - 1, free = free + 1");
    }
}
