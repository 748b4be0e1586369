# Fills the empty volume in $LOG from $COPY. The log's server must not run.
set -euo pipefail
if [ -e "$LOG/checkpoint" ]; then
    echo "error: the volume has a log already; see the runbook restore-logs" >&2
    exit 1
fi
# The checkpoint is written last, so an interrupted restore can be repeated.
aws s3 cp --only-show-errors "$COPY/checkpoint" "$HOME/checkpoint"
aws s3 sync --only-show-errors --exclude checkpoint "$COPY/" "$LOG"
cp "$HOME/checkpoint" "$LOG/checkpoint"
echo "restored $(head -n 2 "$LOG/checkpoint" | tail -n 1) entries from $COPY"
