package io.holdfast.processor.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import javax.annotation.processing.ProcessingEnvironment;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.ElementFilter;
import javax.tools.StandardLocation;

/** Writes the resource that {@link IntendedWrites} reads. */
public final class IntendedWritesRule implements TypeRule {

    private final ProcessingEnvironment environment;

    public IntendedWritesRule(ProcessingEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public void check(TypeElement type) {
        String methods = ElementFilter.methodsIn(type.getEnclosedElements()).stream()
                .filter(method -> Report.isSuppressed(Message.T13.code(), method))
                .map(method -> method.getSimpleName() + "\n").collect(Collectors.joining());
        if (methods.isEmpty()) {
            return;
        }
        String name = IntendedWrites.FOLDER + environment.getElementUtils().getBinaryName(type);
        try (OutputStream list = environment.getFiler().createResource(StandardLocation.CLASS_OUTPUT, "", name, type)
                .openOutputStream()) {
            list.write(methods.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
