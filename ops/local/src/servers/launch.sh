# Writes a process record to the file $1, then becomes the command $2…
# The record contains the boot id and /proc/self/stat with pid and start time. It exists before the
# command runs, so the command can always be found, even if the process that started it has ended.
set -eu
record=$1
shift
{ cat /proc/sys/kernel/random/boot_id; cat "/proc/$$/stat"; } > "$record.new"
mv "$record.new" "$record"
exec "$@"
