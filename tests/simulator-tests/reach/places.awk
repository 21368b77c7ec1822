# Reads an lcov file and prints the first line of each block that never ran.

/^SF:/ { path = substr($0, 4); split("", ran) }

# A line is there once for each member that has a part of it.
/^DA:/ { split(substr($0, 4), count, ","); ran[count[1] + 0] += count[2] }

/^end_of_record/ {
    file = path
    sub(/.*\/src\/Protocol\//, "", file)
    inside = 0
    for (at = 1; (getline text < path) > 0; at++) {
        gsub(/^ +| +$/, "", text)
        if (!(at in ran) || text ~ /^[{}]?$/) continue
        lines++
        if (ran[at]) { inside = 0; continue }
        unrun++
        # Assertions and compiler-generated record members are not listed.
        if (!inside++ && text !~ /^throw |^(public|internal|private) (abstract|sealed) record /) note(file, at, text)
    }
    close(path)
}

function note(file, at, text) {
    blocks++
    print "never run, line " at " of " file ": " text
}

END {
    printf "%d of %d lines were run; %d unreached blocks are listed above\n", lines - unrun, lines, blocks
    exit lines == 0
}
