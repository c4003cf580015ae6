# The settings of `hone train`. Data files are named from this folder.
model: HuggingFaceTB/SmolLM2-135M-Instruct
data: tickets.jsonl
train_mode: lora
learning_rate: 1e-3
num_train_epochs: 3
per_device_train_batch_size: 16
