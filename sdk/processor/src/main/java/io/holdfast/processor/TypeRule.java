package io.holdfast.processor;

import javax.lang.model.element.TypeElement;

/** Checks the declarations of a type and its members; called for each type of the compilation, nested ones too. */
interface TypeRule {

    void check(TypeElement type);
}
