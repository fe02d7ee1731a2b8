package io.holdfast.spring.internal.instrumentation;

import io.holdfast.spring.internal.jdbc.TargetRouter;
import io.holdfast.spring.internal.transaction.BatchesOfCaller;
import io.holdfast.spring.internal.transaction.MyBatisBatches;
import io.holdfast.spring.internal.transaction.MyBatisCaches;
import io.holdfast.spring.internal.transaction.VersionedUpdate;
import io.holdfast.spring.internal.workflow.QueriesBetweenSteps;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Adds the plugins that keep the caches, batches and versions of MyBatis consistent with the transaction of a branch or message. */
public final class MyBatisPlugins implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        // A mock has no configuration.
        if (bean instanceof SqlSessionFactory sessions && sessions.getConfiguration() != null) {
            install(sessions.getConfiguration());
            Environment environment = sessions.getConfiguration().getEnvironment();
            if (environment != null) {
                sessions.getConfiguration().addInterceptor(
                        new QueriesBetweenSteps(TargetRouter.of(environment.getDataSource()) != null));
            }

        }
        return bean;
    }

    private static void install(Configuration configuration) {
        if (VersionedUpdate.IS_POSSIBLE) {
            configuration.addInterceptor(new UpdateCountPlugin());
        }
        configuration.addInterceptor(new MyBatisBatches.EarlyFlush());
        configuration.addInterceptor(new BatchesOfCaller());
        configuration.addInterceptor(new SessionRollbacks());
        configuration.addInterceptor(new QueriesBetweenCalls());
        configuration.addInterceptor(new GeneratedKeysOfMyBatis());
        configuration.addInterceptor(new MyBatisCaches.CachedWrites(configuration));
    }
}
