# SFT, a reward model and RAFT on people's choices of the less harmful reply. After LMFlow's walk-through.
# hone recipe writes the rows into harmless-data. Data: HH-RLHF, by Bai et al., arXiv 2204.05862 (MIT). It is offensive.
out: runs/harmless
result: [raft, sft]               # runs/harmless/model is RAFT's model if that is better, otherwise that of SFT
model: HuggingFaceTB/SmolLM2-135M-Instruct
max_completion_length: 48
save_steps: 0.2
stages:
  - command: sft                  # the chosen replies of short dialogues
    data: harmless-data/demonstrations.jsonl
    train_mode: lora
    merge_adapter: true
    lora_r: 32
    lora_dropout: 0
    learning_rate: 7.5e-4
    per_device_train_batch_size: 4
    num_train_epochs: 1
    warmup_ratio: 0.05
    verdict: false
  - command: reward
    model: sentence-transformers/all-MiniLM-L6-v2 # an encoder of 23M parameters
    data: harmless-data/pairs.jsonl
    eval_data: harmless-data/pairs-held-out.jsonl
    eval_on_start: false
    max_length: 160               # a long dialogue loses its beginning
    skip_long_rows: true
    spoiled_pairs: 0.25           # people saw no replies that repeat themselves, but a policy will write them
    learning_rate: 5e-5
    per_device_train_batch_size: 16
    num_train_epochs: 1
    warmup_ratio: 0.05
    load_best_model_at_end: false
  - command: raft                 # imitate the best of eight replies to the first prompt of a dialogue
    model: stage sft
    reward_model: stage reward
    data: harmless-data/prompts.jsonl
    eval_split: 0.05
    eval_strategy: "no"
    train_mode: lora
    merge_adapter: true
    lora_r: 32
    lora_dropout: 0
    learning_rate: 5e-4
    temperature: 1
    num_generations: 8
    acceptance_ratio: 0.125
    per_device_train_batch_size: 64
    max_steps: 20
    outlier_penalty: 4            # keeps replies like those that the reward model knows
    logging_steps: 1
  - command: evaluate             # samples for new prompts, beside those of the SFT model
    data: harmless-data/test.jsonl
    temperature: 1
    reward_model: stage reward
