# SFT and DPO on Llama 2 with 4-bit weights (QLoRA), then merged into a complete model.
# The model, data and settings of TRL's "Fine-tune Llama 2 with DPO". The model is gated: set HF_TOKEN.
out: runs/stack-llama-paper
model: meta-llama/Llama-2-7b-hf
chat_template: chatml             # the base model has none
train_mode: qlora
lora_r: 8
lora_alpha: 16
lora_target_modules: [q_proj, v_proj]
save_dtype: bf16
max_length: 1024
skip_long_rows: true
skip_bad_rows: true
per_device_train_batch_size: 4
lr_scheduler_type: cosine
warmup_steps: 100
weight_decay: 0.05
stages:
  - command: sft                  # on the answers with more votes
    data: lvwerra/stack-exchange-paired:data/finetune/train(size=100000)
    prompt_field: question
    completion_field: response_j
    packing: true
    gradient_accumulation_steps: 2
    max_steps: 500
    learning_rate: 1e-4
  - command: dpo
    # Continues the adapter of SFT. Quantising a merged model again would round most of its update away.
    merge_adapter: true           # into the dequantised weights, so the result is the trained model
    data: lvwerra/stack-exchange-paired:data/rl/train
    eval_data: lvwerra/stack-exchange-paired:data/evaluation/train(size=1000)
    columns: {prompt: question, chosen: response_j, rejected: response_k}
    beta: 0.1
    gradient_accumulation_steps: 4
    max_steps: 1000
    learning_rate: 5e-4
  - command: evaluate             # beside the model after SFT
    data: lvwerra/stack-exchange-paired:data/evaluation/train(size=500)
    prompt_field: question
    answer_field: response_j
    metrics: rouge_l              # similarity to the answer with more votes
