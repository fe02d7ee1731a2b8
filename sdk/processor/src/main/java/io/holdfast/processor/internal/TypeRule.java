package io.holdfast.processor.internal;

import javax.lang.model.element.TypeElement;

/** Checks the declarations of a type and its members; called for each type of the compilation, nested ones too. */
public interface TypeRule {

    void check(TypeElement type);
}
