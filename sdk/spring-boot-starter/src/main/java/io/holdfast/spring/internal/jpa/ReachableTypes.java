package io.holdfast.spring.internal.jpa;

import io.holdfast.spring.internal.jdbc.SqlText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.annotations.Subselect;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Finds the kinds of entity that the result of a statement can lead to, through associations. */
final class ReachableTypes {

    private static final Pattern ALL_COLUMNS = Pattern.compile("(?i)(?:\\b(?:select|distinct|returning)|[.,])\\s*+\\*");

    private ReachableTypes() {
    }

    /** @param words those of a statement */
    static List<EntityPersister> namedIn(Set<String> words, SessionFactoryImplementor factory) {
        return all(factory).stream().filter(one -> isNamed(one, words)).toList();
    }

    /** Those that a statement may return. One that names no mapped table reads a view or function, and a subselect has no name. */
    static List<EntityPersister> returnedBy(String sql, SessionFactoryImplementor factory) {
        Set<String> words = SqlText.words(sql);
        List<EntityPersister> named = namedIn(words, factory);
        boolean selectsAll = ALL_COLUMNS.matcher(sql).find();
        return all(factory).stream().filter(one -> named.isEmpty() && words.contains("from") || named.contains(one)
                || AnnotatedElementUtils.hasAnnotation(one.getMappedClass(), Subselect.class))
                .filter(one -> selectsAll || namesAllColumns(one, words)).toList();
    }

    /** Unlike a projection. */
    private static boolean namesAllColumns(EntityPersister persister, Set<String> words) {
        return IntStream.range(0, persister.getPropertyTypes().length)
                .filter(i -> EntityState.isPlain(persister.getPropertyTypes()[i])
                        && persister.getPropertyUpdateability()[i] && !persister.getPropertyLaziness()[i])
                .allMatch(i -> namesColumn(persister, i, words));
    }

    private static List<EntityPersister> all(SessionFactoryImplementor factory) {
        List<EntityPersister> all = new ArrayList<>();
        factory.getMappingMetamodel().forEachEntityDescriptor(all::add);
        return all;
    }

    /** @param isFollowed selects the attributes by their numbers */
    static Set<EntityPersister> from(List<EntityPersister> roots, SessionFactoryImplementor factory,
            BiPredicate<EntityPersister, Integer> isFollowed) {
        List<EntityPersister> all = all(factory);
        Set<EntityPersister> reached = new HashSet<>();
        Deque<EntityPersister> open = new ArrayDeque<>(roots);
        while (!open.isEmpty()) {
            EntityPersister next = open.remove();
            if (reached.add(next)) {
                IntStream.range(0, next.getPropertyTypes().length).filter(i -> isFollowed.test(next, i))
                        .mapToObj(i -> next.getPropertyTypes()[i]).flatMap(type -> targetsOf(type, factory)).forEach(
                                target -> all.stream().filter(one -> target.isAssignableFrom(one.getMappedClass()))
                                        .forEach(open::add));
            }
        }
        return reached;
    }

    static boolean isNamed(EntityPersister persister, Set<String> words) {
        return Stream.of(persister.getPropertySpaces()).map(SqlText::tableName).anyMatch(words::contains);
    }

    /** Whether the words include the table and a column of an attribute. */
    static boolean isNamed(EntityPersister persister, int attribute, Set<String> words) {
        return isNamed(persister, words) && namesColumn(persister, attribute, words);
    }

    private static boolean namesColumn(EntityPersister persister, int attribute, Set<String> words) {
        List<String> columns = new ArrayList<>();
        persister.getAttributeMapping(attribute)
                .forEachSelectable((index, column) -> columns.add(column.getSelectionExpression()));
        return columns.stream().map(SqlText::tableName).anyMatch(words::contains);
    }

    private static Stream<Class<?>> targetsOf(Type type, SessionFactoryImplementor factory) {
        if (type instanceof CollectionType collection) {
            return targetsOf(collection.getElementType(factory), factory);
        }
        if (type.isEntityType() || type.isAnyType()) {
            return Stream.of(type.getReturnedClass());
        }
        return type instanceof CompositeType embedded
                ? Stream.of(embedded.getSubtypes()).flatMap(part -> targetsOf(part, factory))
                : Stream.empty();
    }
}
