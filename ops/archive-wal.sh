# PostgreSQL's archive_command: compresses and encrypts the file $3 of its log for the public keys in
# the file $1, and stores it in the folder $2 as NAME.DIGEST.gz.age. Succeeds only when that file is
# complete and on disk. Needs bash and age. See "Archive of the log" in docs/operations/backups.md.
set -euo pipefail
shopt -s nullglob
recipients=$1 folder=$2 file=$3
name=${file##*/}

# This machine cannot decrypt the archive, so the digest in the name shows what is in it.
digest=$(sha256sum < "$file" | cut -c-32)
archived=$folder/$name.$digest.gz.age
for other in "$folder/$name".????????????????????????????????.gz.age; do
    if [ "$other" != "$archived" ]; then
        echo "$other has other content: each database needs a folder of its own" >&2
        exit 1
    fi
done

# PostgreSQL may repeat a file after a crash.
if [ ! -e "$archived" ]; then
    partial=$(mktemp "$folder/partial.XXXXXXXX")
    trap 'rm -f "$partial"' EXIT
    gzip --fast < "$file" | age --recipients-file "$recipients" > "$partial"
    chmod 0640 "$partial"
    sync "$partial"
    mv "$partial" "$archived"
fi
sync "$folder"
