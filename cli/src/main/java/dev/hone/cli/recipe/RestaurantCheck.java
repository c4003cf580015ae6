package dev.hone.cli.recipe;

import module java.base;

/**
 * The judge of the data set E2E, as a regular expression for each prompt. A good description states every fact, has no
 * other kind of fact, repeats no three words, and ends a sentence. The rule checks no grammar.
 */
public final class RestaurantCheck {
    private static final Pattern FACT = Pattern.compile("([A-Za-z][A-Za-z ]*)\\[([^]]*)]");
    private static final String CHILDREN = "(famil|kid|child)";
    private static final String NO_CHILDREN = "(\\bnot?\\b|\\bnon|n't)(\\W+\\w+){0,3}\\W*" + CHILDREN + "|adult";
    /** A claim without a negation before it. A description can make it and deny it too. */
    private static final String FOR_CHILDREN = "(?<!(\\bnot?\\b|\\bnon|n't)[^.]{0,30})" + CHILDREN + "\\w*\\W?friendly";
    private static final String LOW = "low|poor|\\b(1|one)\\b";
    private static final String MIDDLE = "average|moderate|\\b(3|three)\\b";
    private static final String HIGH = "high|excellent|\\b(5|five)\\b";
    /** By attribute, the words that show that a description speaks of it. */
    private static final Map<String, String> TOPICS = Map.of(
            "food", "chinese|english|french|indian|italian|japanese|fast\\W?food",
            "area", "river|\\bcent(re|er)",
            "priceRange", "pric|cheap|expensive|£",
            "customer rating", "\\brat(ed|ing)|\\bstars?\\b",
            "familyFriendly", CHILDREN + "|adult");
    /** The words for a value that descriptions seldom copy. */
    private static final Map<String, String> WORDINGS = Map.ofEntries(
            Map.entry("coffee shop", "coffee"), Map.entry("Fast food", "fast\\W?food"), Map.entry("riverside", "river"),
            Map.entry("city centre", "cent(re|er)"), Map.entry("cheap", "cheap|inexpensive|low"),
            Map.entry("less than £20", "cheap|inexpensive|low|20"), Map.entry("moderate", "moderate|average|mid"),
            Map.entry("£20-25", "moderate|average|mid|25"), Map.entry("more than £30", "high|expensive|30"),
            Map.entry("high", HIGH + "|expensive"), Map.entry("5 out of 5", HIGH), Map.entry("average", MIDDLE),
            Map.entry("3 out of 5", MIDDLE), Map.entry("low", LOW), Map.entry("1 out of 5", LOW),
            Map.entry("yes", CHILDREN), Map.entry("no", NO_CHILDREN));
    private static final String REPEATED = "\\b(?<words>\\w+ \\w+ \\w+)\\b.*\\b\\k<words>\\b";

    private RestaurantCheck() {}

    /** @param prompt facts such as {@code name[Aromi], food[Chinese]} */
    public static String of(String prompt) {
        Map<String, String> facts = new LinkedHashMap<>();
        FACT.matcher(prompt).results().forEach(fact -> facts.put(fact.group(1), fact.group(2)));
        StringBuilder check = new StringBuilder("(?i)^");
        for (String value : facts.values()) {
            check.append(has(WORDINGS.getOrDefault(value, Pattern.quote(value.replaceFirst("^The ", "")))));
        }
        new TreeMap<>(TOPICS).forEach((attribute, words) -> {
            if (facts.containsKey(attribute)) { check.append(has(words)); }
            // A name such as Raja Indian Cuisine has the words of a topic.
            boolean named = Pattern.compile("(?i)" + words).matcher(facts.get("name") + " " + facts.get("near")).find();
            if (!facts.containsKey(attribute) && !named) { check.append(lacks(words)); }
        });
        if ("yes".equals(facts.get("familyFriendly"))) { check.append(lacks(NO_CHILDREN)); }
        if ("no".equals(facts.get("familyFriendly"))) { check.append(lacks(FOR_CHILDREN)); }
        if (!"pub".equals(facts.get("eatType"))) { check.append(lacks("\\bpub\\b")); }
        if (!"coffee shop".equals(facts.get("eatType"))) { check.append(lacks("coffee")); }
        return check + lacks(REPEATED) + ".*[.!]\\s*$";
    }

    private static String has(String words) { return "(?=.*(" + words + "))"; }

    private static String lacks(String words) { return "(?!.*(" + words + "))"; }
}
