package io.holdfast.processor;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import javax.annotation.processing.AbstractProcessor;
import javax.annotation.processing.Messager;
import javax.annotation.processing.ProcessingEnvironment;
import javax.annotation.processing.RoundEnvironment;
import javax.lang.model.SourceVersion;
import javax.lang.model.element.Element;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Elements;
import javax.lang.model.util.Types;
import javax.tools.Diagnostic;
import org.jspecify.annotations.Nullable;

/**
 * Finds mistakes in the use of Holdfast at compile time. It finds its own way into a compiler, which has to allow annotation processing.
 * <p>
 * The option {@code -Aholdfast.checks=off} switches it off; a list of codes, such as {@code T13,K04}, switches these off.
 */
public class HoldfastProcessor extends AbstractProcessor {

    private static final String OPTION = "holdfast.checks";

    /** Types are looked up again after the last round: what other processors have generated is there only then. */
    private final Set<String> compiled = new LinkedHashSet<>();
    private List<TypeRule> rules = List.of();
    private @Nullable Guard guard;

    /** For the compiler, which finds this class by its name. */
    public HoldfastProcessor() {
    }

    @Override
    public Set<String> getSupportedAnnotationTypes() {
        return Set.of("*");
    }

    @Override
    public Set<String> getSupportedOptions() {
        return Set.of(OPTION);
    }

    @Override
    public SourceVersion getSupportedSourceVersion() {
        return SourceVersion.latest();
    }

    @Override
    public synchronized void init(ProcessingEnvironment environment) {
        super.init(environment);
        String option = environment.getOptions().getOrDefault(OPTION, "");
        if (!option.equals("off")) {
            Messager messager = environment.getMessager();
            Report report = new Report(messager, codes(option, messager));
            Guard guarded = new Guard(messager);
            guard = guarded;
            rules = rules(environment.getElementUtils(), environment.getTypeUtils(), report);
            guarded.run(() -> readBodies(environment, report, guarded));
        }
    }

    /** Always false: other processors may want the same annotations. */
    @Override
    public boolean process(Set<? extends TypeElement> annotations, RoundEnvironment round) {
        Guard guarded = guard;
        if (guarded != null) {
            ElementFilter.typesIn(round.getRootElements())
                    .forEach(type -> compiled.add(type.getQualifiedName().toString()));
            if (round.processingOver()) {
                compiled.forEach(name -> check(processingEnv.getElementUtils().getTypeElement(name), guarded));
            }
        }
        return false;
    }

    /** Package-private for a test with a rule that fails. */
    List<TypeRule> rules(Elements elements, Types types, Report report) {
        Payloads payloads = new Payloads(types, report, this::isCompiledHere);
        return List.of(new BranchRule(elements, payloads, report), new ParticipantRule(elements, report),
                new TransactionRule(report), new IntendedWritesRule(processingEnv));
    }

    private static void readBodies(ProcessingEnvironment environment, Report report, Guard guarded) {
        try {
            BodyReader.start(environment, report, guarded);
        } catch (NoClassDefFoundError e) {
            // This compiler, for example that of Eclipse, has no tree API: bodies are not checked.
        }
    }

    private void check(@Nullable TypeElement type, Guard guarded) {
        if (type != null) {
            rules.forEach(rule -> guarded.run(() -> rule.check(type)));
            ElementFilter.typesIn(type.getEnclosedElements()).forEach(nested -> check(nested, guarded));
        }
    }

    private boolean isCompiledHere(Element type) {
        Element top = type;
        while (top.getEnclosingElement() instanceof TypeElement around) {
            top = around;
        }
        return top instanceof TypeElement named && compiled.contains(named.getQualifiedName().toString());
    }

    /** A mistake in the option does not keep a build from being checked. */
    private static Set<String> codes(String option, Messager messager) {
        try {
            return codes(option);
        } catch (IllegalArgumentException e) {
            messager.printMessage(Diagnostic.Kind.ERROR, "[holdfast] -A" + e.getMessage());
            return Set.of();
        }
    }

    /** @throws IllegalArgumentException if a code is unknown */
    static Set<String> codes(String option) {
        Set<String> codes = new TreeSet<>(option.isBlank() ? List.of() : List.of(option.trim().split("\\s*,\\s*", -1)));
        List<String> unknown = new ArrayList<>(codes);
        unknown.removeAll(Message.codes());
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException(OPTION + "=" + option + ": unknown code \"" + unknown.get(0)
                    + "\"; allowed: off, or the codes to disable, such as T13,K04");
        }
        return codes;
    }
}
