# The settings of `hone train`. Data files are named from this folder.
model: sentence-transformers/all-MiniLM-L6-v2
data: tickets.csv
decline_below: 0.6
