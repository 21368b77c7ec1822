# unreached.txt, then an lcov file. A place is a row of lines that never ran, and is called by its file and its first line.
FNR == NR { if ($0 !~ /^(#|$)/) reasoned[$0] = 1; next }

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
        # What is thrown only by a bug of the core needs no reason, nor what the compiler writes for a record.
        if (!inside++ && text !~ /^throw |^(public|internal|private) (abstract|sealed) record /) note(file, at, text)
    }
    close(path)
}

function note(file, at, text) {
    if ((file ": " text) in reasoned) { known++; met[file ": " text] = 1; return }
    unknown++
    print "never run, line " at " of " file ": " text
}

END {
    for (place in reasoned) if (!(place in met)) print "run after all, or gone: " place
    printf "%d of %d lines were run; %d places were not and have a reason in tests/simulation/reach/unreached.txt, %d have none\n", lines - unrun, lines, known, unknown
    exit unknown > 0 || lines == 0
}
