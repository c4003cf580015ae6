package dev.hone.train.run;

import module java.base;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.TokenRules;
import dev.hone.text.data.RowCache;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.StoredSchemas;
import dev.hone.text.template.ChatTemplate;
import dev.hone.train.checkpoint.EarlierRun;
import dev.hone.train.data.SplitRule;
import dev.hone.train.legacy.LastRows;

/**
 * The rules that turn a run's data into tokens. A resumed run keeps them, because its rows must not change.
 *
 * @param began the date and time for chat templates
 */
record RunRules(OffsetDateTime began, SplitRule split, TokenRules tokens, StoredSchemas schemas) {
    static RunRules of(EarlierRun earlier) {
        return new RunRules(earlier.began().orElseGet(OffsetDateTime::now),
                earlier.rule(SplitRule.KEY, RunRules::splitNamed, LastRows.ROW).orElse(SplitRule.DRAW),
                earlier.rule(TokenRules.KEY, TokenRules::valueOf, TokenRules.FIRST).orElse(TokenRules.LATEST),
                earlier.schemas());
    }

    private static SplitRule splitNamed(String name) {
        return name.equals(SplitRule.DRAW.name()) ? SplitRule.DRAW : LastRows.valueOf(name);
    }

    /** Adds the names of the rules, and the schemas of the files, to the data settings that a checkpoint stores. */
    Map<String, Object> addedTo(Map<String, Object> data) {
        Map<String, Object> all = new LinkedHashMap<>(data);
        all.put(SplitRule.KEY, split.name());
        all.put(TokenRules.KEY, tokens.name());
        if (tokens.resolvesRatings()) { all.put(StoredSchemas.KEY, JsonText.plain(schemas.json())); }
        return all;
    }

    /** The rules of the first rank. */
    RunRules among(Collective ranks) {
        byte[] own = (began + " " + split.name() + " " + tokens + " " + schemas.earlier())
                .getBytes(StandardCharsets.UTF_8);
        String[] parts = new String(ranks.gather(own).getFirst(), StandardCharsets.UTF_8).split(" ", 4);
        return new RunRules(OffsetDateTime.parse(parts[0]), splitNamed(parts[1]), TokenRules.valueOf(parts[2]),
                new StoredSchemas(JsonText.MAPPER.readTree(parts[3])));
    }

    <T> T during(Supplier<T> work) {
        return ChatTemplate.at(Clock.fixed(began.toInstant(), began.getOffset()),
                () -> split.during(() -> tokens.during(() -> RowCache.withSchemas(schemas, work))));
    }
}
