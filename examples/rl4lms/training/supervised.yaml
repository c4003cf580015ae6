# Supervised training on the first reference of each row. Rows: {"prompt": "Summarize: …", "references": ["…"]}
model: google-t5/t5-base
prompt_field: prompt
completion_field: references.0
