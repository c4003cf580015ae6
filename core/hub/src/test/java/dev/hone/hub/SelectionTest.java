package dev.hone.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.Setting.Names;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Which files a name stands for, in repositories as people lay them out. */
class SelectionTest {
    private static List<String> data(String part, String... files) {
        return Selection.of(Names.DATASET, HubName.of("org/data" + part).orElseThrow(),
                new Listing("c0", List.of(files), JsonMapper.shared().missingNode()));
    }

    @Test
    void anAdapterComesWithItsTrainingRecordAndItsTokenizer() {
        List<String> files = List.of("adapter_config.json", "adapter_model.safetensors", "hone.json", "spiece.model");
        assertThat(Selection.of(Names.MODEL, HubName.of("org/adapter").orElseThrow(),
                new Listing("c0", files, JsonMapper.shared().missingNode())))
                .isEqualTo(files);
    }

    @Test
    void splitsByTheNamesOfFiles() {
        String[] files = {"README.md", "data/train-00000-of-00002.parquet", "data/train-00001-of-00002.parquet",
                "data/test_sft-00000-of-00001.parquet", "dataset_infos.json"};
        assertThat(data("", files)).containsExactly(files[1], files[2]);
        assertThat(data(":test_sft", files)).containsExactly(files[3]);
        assertThat(data(":data/test_sft-00000-of-00001.parquet", files)).containsExactly(files[3]);
        assertThatThrownBy(() -> data(":dev", files)).hasMessageContainingAll("no part dev",
                "data/test_sft, data/train",
                "org/data:PART");
        assertThat(data("", "all.jsonl", "contest.jsonl")).containsExactly("all.jsonl", "contest.jsonl");
        assertThat(data(":validation", "train/a.csv", "dev/a.csv")).containsExactly("dev/a.csv");
        assertThat(data(":test", "gsm_test.jsonl", "gsm_train.jsonl")).containsExactly("gsm_test.jsonl");
        assertThat(data("", "train.jsonl", "train.parquet")).containsExactly("train.parquet");
    }

    @Test
    void onlyTheLibrarysOwnFilesAreNoData() {
        assertThat(data("", "dataset_train.jsonl", "dataset_infos.json", "README.md")).containsExactly(
                "dataset_train.jsonl");
        assertThat(data("", "config.rows.csv", "state.csv", "config.json", "a/dataset_info.json", ".a.csv",
                "__pycache__/a.csv", ".b/c.csv")).containsExactly("config.rows.csv", "state.csv");
    }

    @Test
    void differentThingsLieInDifferentFolders() {
        String[] files = {"main/train-0.parquet", "main/test-0.parquet", "socratic/train/0000.parquet"};
        assertThat(data(":main/test", files)).containsExactly(files[1]);
        assertThat(data(":test", files)).containsExactly(files[1]);
        assertThat(data(":socratic/train", files)).containsExactly(files[2]);
        assertThatThrownBy(() -> data("", files)).hasMessageContainingAll("more than one part train",
                "main/test, main/train, socratic/train", "org/data:PART");
    }

    @Test
    void aDataSetMadeByAScript() {
        assertThatThrownBy(() -> data("", "data.py")).hasMessageContainingAll("no part train in .parquet",
                "@refs/convert/parquet");
    }

    @Test
    void aModelWithoutItsOtherFormats() {
        Listing listing = new Listing("c0", List.of("config.json", "consolidated.safetensors", "merges.txt",
                "model-00001-of-00002.safetensors", "model-00002-of-00002.safetensors", "model.safetensors.index.json",
                "onnx/model.onnx", "original/config.json", "pytorch_model.bin", "vocab.json"),
                JsonMapper.shared().missingNode());
        assertThat(Selection.of(Names.MODEL, HubName.of("org/model").orElseThrow(), listing)).containsExactly(
                "config.json", "merges.txt", "model.safetensors.index.json", "vocab.json");
        Listing whole = new Listing("c0", List.of("model-00001-of-00001.safetensors", "model.safetensors",
                "model.safetensors.index.json"), JsonMapper.shared().missingNode());
        assertThat(Selection.of(Names.MODEL, HubName.of("org/model").orElseThrow(), whole))
                .containsExactly("model.safetensors");
    }
}
