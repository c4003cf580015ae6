package dev.hone.hub;

import module java.base;
import tools.jackson.databind.JsonNode;

/**
 * The files of a repository at one commit, with slashes in their names. The names are checked, since they become local
 * paths.
 */
record Listing(String commit, List<String> files) {
    private static final Pattern SAFE = Pattern.compile("[\\w-]+");
    private static final Pattern OUTSIDE = Pattern
            .compile("(?s).{2000,}|(/|[A-Za-z]:).*|.*[\\\\\\p{Cntrl}].*|(.*/)?(\\.\\.?)?(/.*)?");

    Listing {
        requireSafe(commit);
        files = List.copyOf(files);
        files.stream().filter(file -> OUTSIDE.matcher(file).matches()).findFirst().ifPresent(file -> {
            throw new HubException(
                    "the hub lists a file \"" + file.replaceAll("\\p{Cntrl}", " ")
                            + "\", expected a path inside the repository: do not use this repository");
        });
    }

    /** Reads the hub's answer about a repository. */
    static Listing of(JsonNode answer) {
        return new Listing(answer.path("sha").asString(""),
                answer.path("siblings").valueStream().map(file -> file.path("rfilename").asString("")).toList());
    }

    static String requireSafe(String name) {
        if (SAFE.matcher(name).matches()) { return name; }
        throw new HubException("the hub's response has \"" + name.replaceAll("\\p{Cntrl}", " ")
                + "\", expected a commit or digest: check HF_ENDPOINT and your proxy");
    }
}
