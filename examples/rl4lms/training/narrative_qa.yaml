# Questions about a story. Rows: {"prompt": "Who rows? The crew rowed to the island.", "references": ["the crew"]}
model: google-t5/t5-base
reward: "text_metric(metric=rouge_l_max, fact=references)"
learning_rate: 2e-6
per_device_train_batch_size: 16
num_mini_batches: 4
max_length: 512
max_completion_length: 50
top_k: 50
kl_coef: 0.001
kl_target: 50
max_steps: 2000
num_iterations: 5
gamma: 0.99
lam: 0.95
vf_coef: 0.5
max_grad_norm: 0.5
lr_scheduler_type: constant
temperature: 1
