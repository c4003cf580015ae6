package dev.hone.text.template.jinja;

import static dev.hone.text.template.jinja.JinjaFunctions.FILTER;

import module java.base;
import dev.hone.text.template.jinja.JinjaCall.Builtin;
import dev.hone.text.template.jinja.JinjaValue.Generator;
import dev.hone.text.template.jinja.JinjaValue.Undefined;

/** Filters for lists and other iterable values. */
final class JinjaItemFilters {
    private JinjaItemFilters() {}

    static void addTo(JinjaFunctions table) {
        table.add(FILTER, "list", "", JinjaCall::items);
        table.add(FILTER, "first", "", call -> {
            Iterator<Object> items = JinjaOperators.iterate(call.run(), call.it());
            return items.hasNext() ? items.next() : new Undefined("No first item, sequence was empty.");
        });
        table.add(FILTER, "last", "", call -> {
            if (call.it() instanceof Generator) {
                throw new JinjaError("'generator' object is not reversible: turn it into a list first");
            }
            List<Object> items = call.items();
            return items.isEmpty() ? new Undefined("No last item, sequence was empty.") : items.getLast();
        });
        table.add(FILTER, "items", "", call -> switch (call.it()) {
            case Undefined undefined -> generator(Stream.empty());
            case Map<?, ?> dict -> generator(pairs(dict).stream());
            default -> throw new JinjaError(
                    "Can only get item pairs from a mapping, found " + JinjaValue.type(call.it()));
        });
        table.add(FILTER, "join", "d attribute", call -> join(call, call.print(call.value("d", "")),
                call.items().stream().map(attribute(call)).map(call::print).toList()));
        table.add(FILTER, "map", "*", JinjaItemFilters::map);
        table.add(FILTER, "select", "*", call -> choose(call, false, true));
        table.add(FILTER, "reject", "*", call -> choose(call, false, false));
        table.add(FILTER, "selectattr", "*", call -> choose(call, true, true));
        table.add(FILTER, "rejectattr", "*", call -> choose(call, true, false));
        table.add(FILTER, "sort", "reverse case_sensitive attribute", call -> {
            String names = call.print(call.value("attribute", "")).toString();
            List<Function<Object, Object>> keys = names.contains(",")
                    ? Stream.of(names.split(",", -1)).map(name -> path(call.run(), name)).toList()
                    : List.of(attribute(call));
            return sorted(call, call.items(), item -> keys.stream().map(key -> folded(call, key.apply(item))).toList());
        });
        table.add(FILTER, "dictsort", "case_sensitive by reverse", call -> {
            int place = List.of("key", "value").indexOf(call.print(call.value("by", "key")).toString());
            if (!(call.it() instanceof Map<?, ?> dict) || place < 0) {
                throw new JinjaError("dictsort() needs a dict, found " + JinjaValue.type(call.it())
                        + ", and by='key' or by='value'");
            }
            return sorted(call, pairs(dict), pair -> folded(call, ((List<?>) pair).get(place)));
        });
        table.add(FILTER, "unique", "case_sensitive attribute", call -> {
            Function<Object, Object> key = attribute(call);
            List<Object> seen = new ArrayList<>();
            return generator(call.items().stream().filter(item -> {
                Object found = JinjaOperators.key(folded(call, key.apply(item)));
                boolean first = seen.stream().noneMatch(other -> JinjaOperators.same(call.run(), other, found));
                seen.add(found);
                return first;
            }));
        });
        table.add(FILTER, "reverse", "", call -> call.it() instanceof CharSequence
                ? JinjaOperators.slice(call.run(), call.it(), JinjaValue.None.NONE, JinjaValue.None.NONE, -1L)
                : generator(call.items().reversed().stream()));
        table.add(FILTER, "groupby", "attribute default case_sensitive", JinjaItemFilters::groups);
        table.add(FILTER, "batch", "linecount fill_with", call -> {
            List<Object> items = call.items();
            int size = Math.clamp(JinjaNumbers.integer(call.value("linecount")), 1, Integer.MAX_VALUE);
            return generator(IntStream.iterate(0, i -> i < items.size(), i -> i + size).mapToObj(i -> filled(call,
                    items.subList(i, Math.min(items.size(), i + size)), size)));
        });
        table.add(FILTER, "slice", "slices fill_with", call -> {
            List<Object> items = call.items();
            int slices = Math.clamp(JinjaNumbers.integer(call.value("slices")), 1, 1 << 16);
            int size = items.size() / slices;
            int longer = items.size() % slices;
            return generator(IntStream.range(0, slices).mapToObj(i -> {
                int start = i * size + Math.min(i, longer);
                int end = start + size + (i < longer ? 1 : 0);
                return filled(call, items.subList(start, end), end - start + (i >= longer ? 1 : 0));
            }));
        });
        table.add(FILTER, "min", "case_sensitive attribute", call -> extreme(call, "<"));
        table.add(FILTER, "max", "case_sensitive attribute", call -> extreme(call, ">"));
        table.add(FILTER, "sum", "attribute start", call -> call.items().stream().map(attribute(call))
                .reduce(call.value("start", 0L), (sum, part) -> JinjaOperators.binary(call.run(), "+", sum, part)));
    }

    /** The elements, filled up with the argument {@code fill_with}. */
    private static Object filled(JinjaCall call, List<Object> items, int size) {
        List<Object> filled = new ArrayList<>(items);
        while (call.given("fill_with") && filled.size() < size) {
            call.run().steps(1);
            filled.add(call.value("fill_with"));
        }
        return filled;
    }

    private static Object groups(JinjaCall call) {
        Function<Object, Object> read = path(call.run(), call.value("attribute"));
        Function<Object, Object> value = item -> read.apply(item) instanceof Undefined missing
                ? call.value("default", missing)
                : read.apply(item);
        List<Object> groups = new ArrayList<>();
        List<Object> members = new ArrayList<>();
        List<Object> sorted = sorted(call, call.items(), item -> folded(call, value.apply(item)));
        for (int i = 0; i < sorted.size(); i++) {
            members.add(sorted.get(i));
            boolean last = i + 1 == sorted.size() || !JinjaOperators.same(call.run(),
                    folded(call, value.apply(sorted.get(i))), folded(call, value.apply(sorted.get(i + 1))));
            if (last) {
                groups.add(new JinjaValue.Group(value.apply(members.getFirst()), List.copyOf(members)));
                members.clear();
            }
        }
        return groups;
    }

    private static Object generator(Stream<Object> items) { return new Generator(items.toList().iterator()); }

    static List<Object> pairs(Map<?, ?> dict) {
        List<Object> pairs = new ArrayList<>(dict.size());
        dict.forEach((key, value) -> pairs.add(JinjaValue.Sequence.tuple(key, value)));
        return pairs;
    }

    static CharSequence join(JinjaCall call, CharSequence separator, List<?> texts) {
        JinjaString.Builder joined = new JinjaString.Builder(call.run());
        for (int i = 0; i < texts.size(); i++) {
            joined.append(i == 0 ? "" : separator).append((CharSequence) texts.get(i));
        }
        return joined.build();
    }

    /** A function for the argument {@code attribute} of an element; without it, the element itself. */
    private static Function<Object, Object> attribute(JinjaCall call) {
        return call.given("attribute") ? path(call.run(), call.value("attribute")) : item -> item;
    }

    /** Reads a name, a number, or a path of both with dots. */
    private static Function<Object, Object> path(JinjaRun run, Object attribute) {
        List<Object> steps = Stream.of(attribute.toString().split("\\.", -1))
                .map(name -> name.matches("\\d{1,9}") ? (Object) Long.valueOf(name) : name).toList();
        return item -> {
            Object found = item;
            for (Object step : steps) { found = JinjaOperators.lookup(run, found, step, false); }
            return found;
        };
    }

    /** The filter or test that the arguments name from an index on, with its own arguments. */
    private static Function<Object, Object> inner(JinjaCall call, String kind, int place) {
        if (call.positional().size() <= place || !(call.positional().get(place) instanceof CharSequence name)) {
            throw new JinjaError(call.callee() + "() needs the name of a " + kind);
        }
        Builtin function = JinjaFunctions.find(kind, name.toString());
        List<Object> rest = call.positional().subList(place + 1, call.positional().size());
        return item -> function.call(call.run(), item, rest, call.named());
    }

    private static Object map(JinjaCall call) {
        boolean reads = call.positional().isEmpty() && call.named().containsKey("attribute");
        Function<Object, Object> change = reads ? attribute(call) : inner(call, FILTER, 0);
        return generator(chosenFrom(call).map(change)
                .map(found -> reads && found instanceof Undefined ? call.value("default", found) : found));
    }

    private static Object choose(JinjaCall call, boolean byAttribute, boolean keep) {
        List<Object> positional = call.positional();
        if (byAttribute && positional.isEmpty()) {
            throw new JinjaError(call.callee() + "() needs the name of an attribute");
        }
        Function<Object, Object> read = byAttribute ? path(call.run(), positional.getFirst()) : item -> item;
        int place = byAttribute ? 1 : 0;
        Function<Object, Object> test = positional.size() > place
                ? inner(call, JinjaFunctions.TEST, place)
                : item -> item;
        return generator(chosenFrom(call).filter(item -> JinjaValue.truth(test.apply(read.apply(item))) == keep));
    }

    /** The elements for map and select; empty if the value is false. */
    private static Stream<Object> chosenFrom(JinjaCall call) {
        return JinjaValue.truth(call.it()) ? call.items().stream() : Stream.empty();
    }

    private static Object folded(JinjaCall call, Object value) {
        return value instanceof CharSequence text && !call.isTrue("case_sensitive")
                ? JinjaText.lower(text.toString())
                : value;
    }

    private static List<Object> sorted(JinjaCall call, List<Object> items, Function<Object, Object> key) {
        record Keyed(Object key, Object item) {}
        Comparator<Keyed> order = (a, b) -> JinjaOperators.order(call.run(), a.key(), b.key(), "<");
        return items.stream().map(item -> new Keyed(key.apply(item), item))
                .sorted(call.isTrue("reverse") ? order.reversed() : order).map(Keyed::item).toList();
    }

    private static Object extreme(JinjaCall call, String order) {
        Function<Object, Object> key = attribute(call).andThen(found -> folded(call, found));
        return call.items().stream()
                .reduce((best, item) -> JinjaOperators.compare(call.run(), order, key.apply(item), key.apply(best))
                        ? item
                        : best)
                .orElse(new Undefined("No aggregated item, sequence was empty."));
    }
}
