package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.client.Holdfast;
import io.holdfast.spring.internal.instrumentation.MyBatisPlugins;
import io.holdfast.spring.internal.routing.MappedTables;
import io.holdfast.spring.internal.transaction.MyBatisCaches;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.CacheNamespace;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSessionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.SqlSessionUtils;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

class MyBatisCachesTest {

    @CacheNamespace
    interface StockMapper {
        @Update("update stock set free = free - 1")
        void take();

        @Select("<script>select free from stock <if test='true'>where held = 0</if></script>")
        int free();

        @Select("select free from stock")
        Map<String, Integer> row();
    }

    @Test
    void anOperationPublishesNoResultThatItHasChanged() throws Exception {
        DataSource database = Databases.fresh();
        SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
        factory.setDataSource(database);
        SqlSessionFactory sessions = Objects.requireNonNull(factory.getObject());
        sessions.getConfiguration().addMapper(StockMapper.class);
        StockMapper mapper = new SqlSessionTemplate(sessions).getMapper(StockMapper.class);

        Applications.with(HoldfastAutoConfiguration.class).withPropertyValues("holdfast.server=embedded")
                .withBean(DataSource.class, () -> database).withBean(MyBatisPlugins.class)
                .withBean(SqlSessionFactory.class, () -> sessions)
                .withBean(Warehouse.class, () -> new Warehouse(database) {
                    @Override
                    public void reserve(String item) {
                        mapper.row().put("FREE", 0);
                    }
                }).run(context -> {
                    context.getBean(Holdfast.class).tcc().and(context.getBean(Stock.class)::reserve, "tea").run().get();
                    assertThat(mapper.row()).containsEntry("FREE", 5);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"local", "intent"})
    void aTrySeesTheQueuedWritesOfItsTransactionalCaller(String fence) throws Exception {
        HikariDataSource database = new HikariDataSource();
        database.setDataSource(Databases.fresh());
        SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
        factory.setDataSource(database);
        SqlSessionFactory sessions = Objects.requireNonNull(factory.getObject());
        sessions.getConfiguration().addMapper(StockMapper.class);
        StockMapper mapper = new SqlSessionTemplate(sessions, ExecutorType.BATCH).getMapper(StockMapper.class);
        List<Integer> seen = new ArrayList<>();
        Banks.on(database, TransactionalCallerTest.Shop.class)
                .withPropertyValues("holdfast.branches.stock.fence=" + fence)
                .withBean(SqlSessionFactory.class, () -> sessions)
                .withBean(Warehouse.class, () -> new Warehouse(database) {
                    @Override
                    @Transactional(propagation = Propagation.SUPPORTS)
                    public void reserve(String item) {
                        seen.add(mapper.free());
                    }
                }).run(context -> {
                    seen.add(mapper.free());
                    context.getBean(TransactionalCallerTest.Shop.class).order(() -> {
                        mapper.take();
                        context.getBean(Stock.class).reserve("tea");
                    });
                    assertThat(seen).containsExactly(5, 4);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"local", "intent"})
    void aCommitThatFailsLeavesNothingInTheCache(String fence) throws Exception {
        DataSource database = Databases.fresh();
        SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
        factory.setDataSource(database);
        SqlSessionFactory sessions = Objects.requireNonNull(factory.getObject());
        sessions.getConfiguration().addMapper(StockMapper.class);
        StockMapper mapper = new SqlSessionTemplate(sessions).getMapper(StockMapper.class);
        assertThat(MappedTables.of(sessions.getConfiguration())).containsExactly("stock");
        PlatformTransactionManager manager = new DataSourceTransactionManager(database);

        Applications.with(HoldfastAutoConfiguration.class)
                .withPropertyValues("holdfast.server=embedded", "holdfast.branches.stock.fence=" + fence)
                .withBean(DataSource.class, () -> database)
                .withBean(PlatformTransactionManager.class, () -> manager)
                .withBean(Warehouse.class, () -> new Warehouse(database) {
                    @Override
                    public void reserve(String item) {
                        new TransactionTemplate(manager).executeWithoutResult(status -> takeAndFail());
                    }

                    @Override
                    public void release(String item) {
                        // The Try has left nothing.
                    }

                    private void takeAndFail() {
                        mapper.take();
                        assertThat(mapper.free()).isEqualTo(4);
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void beforeCommit(boolean isReadOnly) {
                                throw new IllegalStateException("refused");
                            }
                        });
                    }
                }).run(context -> {
                    assertThatThrownBy(context.getBean(Holdfast.class).tcc()
                            .and(context.getBean(Stock.class)::reserve, "tea").run()::get)
                            .hasMessageContaining("refused");
                    assertThat(mapper.free()).isEqualTo(5);
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRollbackAfterAnEarlyPublicationAndAnXaTryLeaveNothingInTheCache(boolean isXa) throws Exception {
        DataSource database = Databases.fresh();
        new Warehouse(database);
        SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
        factory.setDataSource(database);
        SqlSessionFactory sessions = Objects.requireNonNull(factory.getObject());
        new MyBatisPlugins().postProcessAfterInitialization(sessions, "sessions");
        sessions.getConfiguration().addMapper(StockMapper.class);
        StockMapper mapper = new SqlSessionTemplate(sessions).getMapper(StockMapper.class);
        assertThatThrownBy(() -> new TransactionTemplate(new DataSourceTransactionManager(database))
                .executeWithoutResult(status -> {
                    MyBatisCaches.register(isXa);
                    mapper.take();
                    assertThat(mapper.free()).isEqualTo(4);
                    // As MyBatis-Plus does before a batch.
                    SqlSessionUtils.getSqlSession(sessions).commit(false);
                    assertThat(CompletableFuture.supplyAsync(mapper::free).join()).as("in another request")
                            .isEqualTo(5);
                    throw new IllegalStateException("rejected");
                })).hasStackTraceContaining(isXa ? "second-level cache" : "rejected");
        assertThat(mapper.free()).isEqualTo(5);
    }

    interface Plain {
        @Select("select free from stock")
        int free();
    }

    @Test
    void aCallerWithoutATransactionSeesWhatItsBranchHasWritten() throws Exception {
        DataSource database = Databases.fresh();
        SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
        factory.setDataSource(database);
        SqlSessionFactory sessions = Objects.requireNonNull(factory.getObject());
        sessions.getConfiguration().addMapper(Plain.class);
        Plain mapper = new SqlSessionTemplate(sessions).getMapper(Plain.class);
        TransactionTemplate scope = new TransactionTemplate(new DataSourceTransactionManager(database));
        scope.setPropagationBehavior(TransactionTemplate.PROPAGATION_NOT_SUPPORTED);

        Applications.with(HoldfastAutoConfiguration.class).withPropertyValues("holdfast.server=embedded")
                .withBean(DataSource.class, () -> database).withBean(Warehouse.class)
                .run(context -> scope.executeWithoutResult(status -> {
                    assertThat(mapper.free()).isEqualTo(5);
                    context.getBean(Holdfast.class).tcc().and(context.getBean(Stock.class)::reserve, "tea").run().get();
                    assertThat(mapper.free()).isEqualTo(4);
                }));
    }
}
