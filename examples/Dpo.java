import dev.hone.Hone;
import dev.hone.Preference;
import dev.hone.Trained;

/**
 * Direct preference optimisation on the program's own records: the model learns to prefer the capital of a country to
 * another city. docs/java.md says how to run it.
 *
 * <p>Leaves out: the fine-tuning that usually comes first. The test model is untrained, and the DPO loss only separates
 * the two answers of a pair. rpoAlpha therefore also trains it on the better answers.
 */
void main() {
    List<Country> countries = List.of(new Country("France", "Paris", "Lyon"), new Country("Italy", "Rome", "Milan"),
            new Country("Peru", "Lima", "Cusco"), new Country("Norway", "Oslo", "Bergen"));

    Trained run = Hone.dpo("testkit/src/main/resources/golden/runs/init").chatTemplate("chatml")
            .data(countries.stream().map(country -> Preference.of(country.question(), country.capital, country.city)))
            .epochs(150).learningRate(5e-3).rpoAlpha(1)
            .out(Path.of("runs/dpo")).overwrite(true).run();

    IO.println("margin %.2f".formatted(run.metric("rewards/margins")));
    run.samples().forEach(sample -> IO.println(sample.prompt() + " → " + sample.after()));
}

record Country(String name, String capital, String city) {
    String question() { return "What is the capital of " + name + "?"; }
}
