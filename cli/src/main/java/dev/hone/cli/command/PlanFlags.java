package dev.hone.cli.command;

import module java.base;

/** The words of {@code hone plan}, divided into its own flags and the planned command. */
record PlanFlags(List<String> own, List<String> rest) {
    /** Values of {@code --device} that belong to the planned command. */
    private static final Pattern LOCAL_DEVICE = Pattern.compile("auto|cpu|cuda.*");

    /** @param form matches a flag of the plan, with groups for its key and for a value after an equals sign */
    static PlanFlags of(List<String> words, Pattern form) {
        List<String> own = new ArrayList<>();
        List<String> rest = new ArrayList<>();
        for (int i = 0; i < words.size(); i++) {
            Matcher flag = form.matcher(words.get(i));
            if (!flag.matches()) {
                rest.add(words.get(i));
                continue;
            }
            boolean separate = flag.group(2) == null && i + 1 < words.size();
            String value = separate ? words.get(++i) : Objects.requireNonNullElse(flag.group(2), "");
            boolean local = flag.group(1).equals("device") && LOCAL_DEVICE.matcher(value).matches();
            (local ? rest : own).add("--" + flag.group(1) + "=" + value);
        }
        return new PlanFlags(own, rest);
    }
}
