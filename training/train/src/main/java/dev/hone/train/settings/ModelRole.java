package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigException;
import dev.hone.config.Nearest;
import dev.hone.config.Problem;

/** The role of a model in a run. */
public enum ModelRole {
    POLICY, CRITIC, REFERENCE, REWARD;

    /**
     * Parses the placement of models on neighbouring ranks. Models that are not named are placed with the policy.
     *
     * @param ranks names joined by {@code +}: {@code policy+reference, critic}
     * @throws ConfigException if a name is unknown or occurs twice, or if the first rank has no policy
     */
    static List<Set<ModelRole>> parse(List<String> ranks) {
        List<Set<ModelRole>> placed = new ArrayList<>();
        Set<ModelRole> left = EnumSet.allOf(ModelRole.class);
        for (String rank : ranks) {
            Set<ModelRole> roles = EnumSet.noneOf(ModelRole.class);
            for (String name : rank.split("\\+")) {
                Optional<ModelRole> role = left.stream().filter(each -> each.text().equals(name.strip())).findFirst();
                roles.add(role.orElseThrow(() -> refused(name, left)));
                left.remove(role.get());
            }
            placed.add(roles);
        }
        if (!placed.isEmpty()) {
            if (!placed.getFirst().contains(POLICY)) { throw refused(ranks.getFirst(), EnumSet.of(POLICY)); }
            placed.getFirst().addAll(left);
        }
        return List.copyOf(placed);
    }

    private static ConfigException refused(String name, Set<ModelRole> left) {
        List<String> names = left.stream().map(ModelRole::text).toList();
        return new ConfigException(new Problem("model_placement", name, names.isEmpty()
                ? "nothing more"
                : "one of " + String.join(", ", names), "",
                Nearest.of(name, names)
                        .map(near -> "Did you mean " + near + "?")
                        .orElse("Name the models of each rank, the policy's first: policy+reference,critic+reward.")));
    }

    /** @throws ConfigException if a model that the run does not have is placed on a separate rank */
    public static void requireOnly(List<Set<ModelRole>> placed, Set<ModelRole> there) {
        List<String> others = placed.stream().skip(1).flatMap(Set::stream).filter(role -> !there.contains(role))
                .map(ModelRole::text).toList();
        new Checks().require(others.isEmpty(), "model_placement", others, there.size() == 1
                ? "no value: all models of this run must be on the same devices"
                : "one of the models of this run: "
                        + there.stream().map(ModelRole::text).collect(Collectors.joining(", ")))
                .done();
    }

    /** The inverse of {@link #parse}. */
    public static List<String> text(List<Set<ModelRole>> placed) {
        return placed.stream().map(each -> each.stream().sorted().map(ModelRole::text).collect(Collectors.joining("+")))
                .toList();
    }

    /** All ways to distribute the policy and other models over at least two devices. */
    public static List<List<Set<ModelRole>>> placements(Set<ModelRole> others) {
        List<List<Set<ModelRole>>> all = List.of(List.of(EnumSet.of(POLICY)));
        for (ModelRole role : others) {
            all = all.stream().flatMap(placed -> IntStream.rangeClosed(0, placed.size()).mapToObj(at -> {
                List<Set<ModelRole>> more = new ArrayList<>(placed);
                Set<ModelRole> roles = EnumSet.of(role);
                if (at < placed.size()) { roles.addAll(more.remove(at)); }
                more.add(at, roles);
                return more;
            })).toList();
        }
        return all.stream().filter(placed -> placed.size() > 1).toList();
    }

    String text() { return name().toLowerCase(Locale.ROOT); }
}
