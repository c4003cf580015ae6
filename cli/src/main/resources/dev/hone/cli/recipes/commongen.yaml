# T5 learns to write one sentence with given concepts: by SFT, then by PPO or NLPO on text metrics. After RL4LMs.
# hone recipe writes the rows into commongen-data. Data: CommonGen, by Lin et al., arXiv 1911.03705 (MIT).
out: runs/commongen
model: google-t5/t5-small
train_mode: full
max_completion_length: 32
save_steps: 0.2
stages:
  - command: sft
    data: commongen-data/demonstrations.jsonl
    learning_rate: 5e-4
    per_device_train_batch_size: 32
    num_train_epochs: 1
    warmup_ratio: 0.05
    verdict: false
  - &policy
    command: ppo
    model: stage sft
    data: commongen-data/prompts.jsonl
    reward:
      - text_metric(metric=meteor, fact=references)
      - cider(data=commongen-data/prompts.jsonl, fact=references):0.2 # METEOR alone rewards rambling
    missing_eos_penalty: 0.2
    eval_split: 0.05
    eval_strategy: "no"
    critic: shared                # a value head on the policy, instead of a second model
    center_rewards: true          # a score depends more on a prompt's references than on the policy
    num_generations: 8
    num_iterations: 1             # each step has new sentences
    lam: 1
    temperature: 1
    kl_coef: 0.001
    learning_rate: 2e-4
    per_device_train_batch_size: 64
    max_steps: 24
    logging_steps: 1
  - <<: *policy
    command: nlpo                 # samples only the tokens that an earlier policy finds likely
    target_update_iterations: 8
  - &sentences
    command: evaluate             # each beside the model after SFT
    name: ppo-sentences
    model: stage ppo
    data: commongen-data/test.jsonl
    answer_field: references
    reward: text_metric(metric=meteor, fact=references)
    metrics: [cider, rouge_l]
    diversity: true
  - <<: *sentences
    name: nlpo-sentences
    model: stage nlpo
