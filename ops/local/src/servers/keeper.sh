# Runs the PostgreSQL that all processes of a test run share, and stops it when it is no longer used.
#   $1  folder of the server
#   $2  lock file; every process that uses the server holds a shared lock
#   $3  seconds without a user after which the server is stopped
#   $4… command that starts the server
# The kernel releases a lock when its process ends for any reason. The keeper holds the lock
# exclusively while it stops the server, so no process can start to use a stopping server.
folder=$1
users=$2
patience=$3
shift 3
"$@" &
server=$!
exec 9>>"$users"
end() {
    rm -f "$folder/server.json"
    # QUIT stops PostgreSQL immediately. TERM has no further effect on it, but ends other programs,
    # which tests use in place of the server.
    kill -QUIT "$server" 2>/dev/null
    kill -TERM "$server" 2>/dev/null
    wait "$server"
    exit 0
}
trap end TERM INT
idle=0
while kill -0 "$server" 2>/dev/null; do
    sleep 2 9>&- &
    wait $!
    if flock -n -x 9; then
        idle=$((idle + 2))
        if [ "$idle" -ge "$patience" ]; then
            end
        fi
        flock -u 9
    else
        idle=0
    fi
done
rm -f "$folder/server.json"
