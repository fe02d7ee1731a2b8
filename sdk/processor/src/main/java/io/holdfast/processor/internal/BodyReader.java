package io.holdfast.processor.internal;

import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TaskEvent;
import com.sun.source.util.TaskListener;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.List;
import javax.annotation.processing.ProcessingEnvironment;
import javax.lang.model.util.Elements;
import org.jspecify.annotations.Nullable;

/** Shows the bodies of each class to the {@link BodyRule}s once javac knows what every name in them means. */
public final class BodyReader implements TaskListener {

    /** Build tools wrap the environment of javac, some of them twice. */
    private static final int MAX_WRAPPERS = 4;

    private final Trees trees;
    private final Elements elements;
    private final Report report;
    private final Guard guard;
    private final List<BodyRule> rules = List.of(new ParticipantBodyRule(), new TransactionBodyRule(),
            new CallerBodyRule());

    private BodyReader(Trees trees, Elements elements, Report report, Guard guard) {
        this.trees = trees;
        this.elements = elements;
        this.report = report;
        this.guard = guard;
    }

    /** Does nothing in a compiler without the tree API of javac. */
    public static void start(ProcessingEnvironment environment, Report report, Guard guard) {
        ProcessingEnvironment javac = environment;
        for (int wrappers = 0; javac != null && wrappers <= MAX_WRAPPERS; wrappers++) {
            try {
                Trees trees = Trees.instance(javac);
                JavacTask.instance(javac)
                        .addTaskListener(new BodyReader(trees, environment.getElementUtils(), report, guard));
                return;
            } catch (IllegalArgumentException | LinkageError e) {
                javac = wrapped(javac);
            }
        }
    }

    /** Gradle passes an object that delegates, IntelliJ IDEA a proxy; either has the environment in a field. */
    private static @Nullable ProcessingEnvironment wrapped(ProcessingEnvironment wrapper) {
        Object holder = Proxy.isProxyClass(wrapper.getClass()) ? Proxy.getInvocationHandler(wrapper) : wrapper;
        for (Class<?> type = holder.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                try {
                    field.setAccessible(true);
                    if (field.get(holder) instanceof ProcessingEnvironment inner) {
                        return inner;
                    }
                } catch (IllegalAccessException | RuntimeException e) {
                    continue; // Closed to us, so it is no wrapper that we know.
                }
            }
        }
        return null;
    }

    @Override
    public void finished(TaskEvent event) {
        if (event.getKind() == TaskEvent.Kind.ANALYZE && event.getTypeElement() != null) {
            guard.run(() -> {
                TreePath type = trees.getPath(event.getTypeElement());
                if (type != null) {
                    new Scanner().scan(type, null);
                }
            });
        }
    }

    private final class Scanner extends TreePathScanner<@Nullable Void, @Nullable Void> {

        private final Roles roles = new Roles(elements);

        @Override
        public @Nullable Void scan(@Nullable Tree tree, @Nullable Void nothing) {
            if (tree != null) {
                Place place = new Place(new TreePath(getCurrentPath(), tree), trees, roles, report);
                rules.forEach(rule -> rule.check(tree, place));
            }
            return super.scan(tree, nothing);
        }
    }
}
