# Copies the log in $LOG to $COPY while it runs.
set -euo pipefail
cd "$HOME"
rm -rf new old
mkdir new old

# Tiles are written before the state, and the state before the checkpoint: so they are read in the opposite order.
cp "$LOG/checkpoint" checkpoint
cp "$LOG/.state/treeState" "$LOG/.state/version" new/
shopt -s nullglob
first=("$LOG"/tile/0/00[0] "$LOG"/tile/0/000.p/*)
if [ "${#first[@]}" -gt 0 ]; then
    head -c 32 "${first[0]}" | sha256sum >new/first-entry
fi

# A server that lost its volume begins a new log with the same key. That must not replace the copy.
aws s3 cp --only-show-errors --recursive "$COPY/.state/" old
if [ -f old/first-entry ] && [ "$(cat old/first-entry)" != "$(cat new/first-entry 2>/dev/null)" ]; then
    echo "error: $COPY is the copy of another log: the volume was lost; see the runbook restore-logs" >&2
    exit 1
fi

aws s3 sync --only-show-errors --exclude checkpoint --exclude '.state/*' --exclude 'lost+found/*' "$LOG" "$COPY"
aws s3 cp --only-show-errors --recursive new "$COPY/.state/"
aws s3 cp --only-show-errors checkpoint "$COPY/checkpoint"
echo "copied $(head -n 2 checkpoint | tail -n 1) entries to $COPY"
