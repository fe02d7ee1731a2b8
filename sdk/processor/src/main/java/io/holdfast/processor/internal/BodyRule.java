package io.holdfast.processor.internal;

import com.sun.source.tree.Tree;

/** Checks bodies; called for each part of the source inside a class, after the compiler has given every name its meaning. */
interface BodyRule {

    void check(Tree tree, Place place);
}
