package io.holdfast.processor;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.processor.Javac.Finding;
import io.holdfast.processor.internal.Report;
import io.holdfast.processor.internal.TypeRule;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.UnaryOperator;
import javax.annotation.processing.AbstractProcessor;
import javax.annotation.processing.Filer;
import javax.annotation.processing.Messager;
import javax.annotation.processing.ProcessingEnvironment;
import javax.annotation.processing.Processor;
import javax.annotation.processing.RoundEnvironment;
import javax.lang.model.SourceVersion;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.Elements;
import javax.lang.model.util.Types;
import org.junit.jupiter.api.Test;

/** The checker among other processors, in build tools that wrap the compiler, and in compilers without a tree API. */
class CompilersTest {

    /** One mistake in a declaration and, in a class without one, another in a body. */
    private static final Program DECLARATION = Program.of("interface Orders { @GlobalTransaction void order(); }");
    private static final Program BODY = Program
            .of("class Orders { Holdfast h; Stock s; void f() { h.tcc().and(s::reserve, \"tea\"); } }");

    @Test
    void compilersFindIt() {
        assertThat(ServiceLoader.load(Processor.class)).hasAtLeastOneElementOfType(HoldfastProcessor.class);
    }

    @Test
    void failingCheckIsOneWarning() {
        Processor failing = new HoldfastProcessor() {
            @Override
            List<TypeRule> rules(Elements elements, Types types, Report report) {
                List<TypeRule> rules = new ArrayList<>(List.of(type -> {
                    throw new IllegalStateException("broken rule");
                }));
                rules.addAll(super.rules(elements, types, report));
                return rules;
            }
        };
        List<Finding> findings = Javac
                .check(Program.of("class First {} interface Orders { @GlobalTransaction void order(); }"), failing);
        assertThat(findings).hasSize(2);
        assertThat(findings.get(0).text()).startsWith("warning: [holdfast] a check failed").contains("broken rule");
        assertThat(findings.get(1).text()).startsWith("error: [holdfast T01]");
    }

    @Test
    void bodiesAreReadBehindAWrapperAndAProxy() {
        assertThat(texts(BODY, new Wrapped(Delegating::new))).containsExactly("error: [holdfast K05]");
        assertThat(texts(BODY, new Wrapped(CompilersTest::proxy))).containsExactly("error: [holdfast K05]");
        assertThat(texts(BODY, new Wrapped(inner -> proxy(new Delegating(inner)))))
                .containsExactly("error: [holdfast K05]");
    }

    @Test
    void declarationsAreCheckedWithoutATreeApi() throws ReflectiveOperationException {
        ClassLoader withoutTrees = new WithoutTreeApi();
        Class<?> type = withoutTrees.loadClass(HoldfastProcessor.class.getName());
        assertThat(type).isNotEqualTo(HoldfastProcessor.class);
        assertThat(texts(DECLARATION, (Processor) type.getConstructor().newInstance()))
                .containsExactly("error: [holdfast T01]");
        assertThat(texts(BODY, (Processor) type.getConstructor().newInstance())).isEmpty();
    }

    @Test
    void contractInAnotherJarIsNotReported() {
        assertThat(texts(Program.of("class Orders { Unfinished unfinished; }"), new HoldfastProcessor())).isEmpty();
    }

    /** A payload that another processor generates is missing in the first round. */
    @Test
    void generatedPayloadIsReadWhenItIsThere() {
        Program program = Program
                .of("""
                        @Branch("depot") interface Depot {
                            @Try void reserve(Generated in); @Confirm void sell(Generated in); @Cancel void release(Generated in);
                        }""");
        assertThat(Javac.check(program,
                List.of(new HoldfastProcessor(), new Generating("record Generated(String item) {}"))))
                .isEmpty();
        assertThat(Javac.check(program,
                List.of(new HoldfastProcessor(), new Generating("record Generated(Thread item) {}"))))
                .extracting(Finding::text).singleElement().asString()
                .contains("[holdfast D01] Generated.item has the unsupported type Thread");
    }

    private static List<String> texts(Program program, Processor processor) {
        return Javac.check(program, processor).stream().map(finding -> finding.text().replaceFirst("(?s)].*", "]"))
                .toList();
    }

    private static ProcessingEnvironment proxy(ProcessingEnvironment inner) {
        return (ProcessingEnvironment) Proxy.newProxyInstance(CompilersTest.class.getClassLoader(),
                new Class<?>[]{ProcessingEnvironment.class},
                (proxy, method, arguments) -> method.invoke(inner, arguments));
    }

    /** The checker in a build tool. */
    private static final class Wrapped extends HoldfastProcessor {

        private final UnaryOperator<ProcessingEnvironment> wrapper;

        private Wrapped(UnaryOperator<ProcessingEnvironment> wrapper) {
            this.wrapper = wrapper;
        }

        @Override
        public synchronized void init(ProcessingEnvironment environment) {
            super.init(wrapper.apply(environment));
        }
    }

    private static final class Delegating implements ProcessingEnvironment {

        private final ProcessingEnvironment delegate;

        private Delegating(ProcessingEnvironment delegate) {
            this.delegate = delegate;
        }

        @Override
        public Map<String, String> getOptions() {
            return delegate.getOptions();
        }

        @Override
        public Messager getMessager() {
            return delegate.getMessager();
        }

        @Override
        public Filer getFiler() {
            return delegate.getFiler();
        }

        @Override
        public Elements getElementUtils() {
            return delegate.getElementUtils();
        }

        @Override
        public Types getTypeUtils() {
            return delegate.getTypeUtils();
        }

        @Override
        public SourceVersion getSourceVersion() {
            return delegate.getSourceVersion();
        }

        @Override
        public Locale getLocale() {
            return delegate.getLocale();
        }
    }

    /** Loads the checker anew, without the packages that other compilers lack. */
    private static final class WithoutTreeApi extends ClassLoader {

        private WithoutTreeApi() {
            super(CompilersTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("com.sun.source.")) {
                throw new ClassNotFoundException(name);
            }
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null || !name.startsWith("io.holdfast.processor.")) {
                return loaded != null ? loaded : super.loadClass(name, resolve);
            }
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] bytes = in == null ? new byte[0] : in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Writes one type in the first round. */
    private static final class Generating extends AbstractProcessor {

        private final String declaration;
        private boolean isDone;

        private Generating(String declaration) {
            this.declaration = declaration;
        }

        @Override
        public Set<String> getSupportedAnnotationTypes() {
            return Set.of("*");
        }

        @Override
        public SourceVersion getSupportedSourceVersion() {
            return SourceVersion.latest();
        }

        @Override
        public boolean process(Set<? extends TypeElement> annotations, RoundEnvironment round) {
            if (!isDone) {
                isDone = true;
                try (Writer source = processingEnv.getFiler().createSourceFile("shop.Generated").openWriter()) {
                    source.write("package shop; " + declaration);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            return false;
        }
    }
}
