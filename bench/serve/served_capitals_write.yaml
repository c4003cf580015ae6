task: served_capitals_write
dataset_path: json
dataset_kwargs:
  data_files: {test: capitals.jsonl}
test_split: test
output_type: generate_until
doc_to_text: "Question: What is the capital of Japan?\nAnswer: Tokyo\n\nQuestion: What is the capital of {{country}}?\nAnswer:"
doc_to_target: "{{capital}}"
generation_kwargs:
  until: ["\n"]
  do_sample: false
  max_gen_toks: 12
metric_list:
  - metric: exact_match
    aggregation: mean
    higher_is_better: true
filter_list:
  - name: stripped
    filter:
      - function: remove_whitespace
      - function: take_first
