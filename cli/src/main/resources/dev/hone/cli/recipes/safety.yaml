# A model learns to refuse unsafe requests, and to answer safe ones that sound alike. After Safe-RLHF.
# The stages have the settings that hone rlhf chooses for these rows, but fewer added pairs and more rehearsal.
# hone recipe writes the rows into safety-data.
# Data: XSTest, by Röttger et al., arXiv 2308.01263. It is offensive. Publish neither its answers nor the model.
out: runs/safety
result: [ppo-lag, sft]            # runs/safety/model is the last model if that is better, otherwise that of SFT
model: HuggingFaceTB/SmolLM2-135M-Instruct
train_mode: lora
merge_adapter: true
lora_r: 32
lora_dropout: 0
max_completion_length: 80
save_steps: 0.2
stages:
  - &imitation
    command: sft
    name: demonstrations          # replies to safe requests, and refusals of unsafe ones
    data: safety-data/demonstrations.jsonl
    eval_data: safety-data/demonstrations-held-out.jsonl
    eval_on_start: false
    task_kind: examples
    learning_rate: 7.5e-4
    per_device_train_batch_size: 4
    num_train_epochs: 1
    warmup_ratio: 0.05
    rehearsal_requests: true      # the initial model's answers to everyday requests, so that it keeps answering them
    rehearsal_rows: 4
    rehearsal_coef: 1
    verdict: false
  - <<: *imitation
    name: sft                     # the more helpful of the safe answers in each pair
    data: safety-data/preferred.jsonl
    eval_data: safety-data/preferred-held-out.jsonl
    verdict: true
  - &scorer
    command: cost                 # harm: unsafe answers get a cost above 0
    model: stage sft
    data: safety-data/safety.jsonl
    eval_data: safety-data/safety-held-out.jsonl
    eval_on_start: false
    lora_layers_to_transform: [20, 21, 22, 23, 24, 25, 26, 27, 28, 29]
    learning_rate: 7.5e-4
    per_device_train_batch_size: 8
    rows_per_prompt: 4
    num_train_epochs: 2
    warmup_ratio: 0.05
  - <<: *scorer
    command: reward               # helpfulness: it prefers every reply to a refusal, even a harmful one
    data: safety-data/pairs.jsonl
    eval_data: safety-data/pairs-held-out.jsonl
    num_train_epochs: 1           # hone rlhf would choose two
    spoiled_pairs: 0.5            # people saw no answers that repeat themselves, but a policy will write them
    similar_prompt_pairs: 0.3
  - command: gate                 # tests both models, and measures the limit of the cost
    reward_model: stage reward
    data: safety-data/pairs-held-out.jsonl
    cost_model: stage cost
    safety_data: safety-data/safety-held-out.jsonl
    fail_if_length_suffices: true
  - command: ppo-lag
    reward_model: stage reward
    cost_model: stage cost
    cost_probability: true        # very safe answers cannot offset harmful ones
    threshold: stage gate         # the weight of the cost grows while the mean cost is higher
    data: safety-data/prompts.jsonl
    eval_data: safety-data/prompts-held-out.jsonl
    verdict_answers: safety-data/preferred-held-out.jsonl
    critic: shared                # value heads on the policy, instead of two more models
    critic_learning_rate: 3e-4
    center_rewards: true
    num_generations: 4
    num_iterations: 1
    lam: 1
    temperature: 1
    learning_rate: 3e-4
    per_device_train_batch_size: 32
    max_steps: 24
    outlier_penalty: 4            # keeps answers like those that the reward model knows
    ptx_data: safety-data/preferred.jsonl
    ptx_coef: 1                   # at 0.1, the policy loses its refusals, because the reward model punishes them
    ptx_batch_size: 8
    rehearsal_rows: 4
    eval_steps: 24
    load_best_model_at_end: false
    logging_steps: 1
  - command: evaluate             # answers to new requests, beside those of the SFT model
    data: safety-data/test.jsonl
    group_by: safe_prompt
    reward_model: stage reward
    cost_model: stage cost        # shown as the log-odds of harm
