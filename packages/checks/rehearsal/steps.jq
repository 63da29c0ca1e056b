# Turns the answer of `init` into a script for the home. Comments are steps for a person.
.copy_commands[],
(.steps[] | select(.command | test("^#|team invite") | not)
    | if .site then "ssh -n \(.site | sub("-[0-9]+$"; "")).example.org \(.command | @sh)"
      else .command | sub("arbiter remove"; "arbiter remove --yes") end)
