// Verifies the Ed25519 line and the proof of a receipt of one part, with Go's own packages for its checksum database.
//
// Usage: receipt FILE LOG-KEY
package main

import (
	"encoding/base64"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"
)

func main() {
	head, signed, _ := strings.Cut(string(must(os.ReadFile(os.Args[1]))), "\n\n")
	opened := must(note.Open([]byte(signed), note.VerifierList(must(note.NewVerifier(os.Args[2])))))

	// The words are: the format, "extra", the entry, "index", the index, and the hashes.
	words, tree := strings.Fields(head), strings.Fields(opened.Text)
	var proof tlog.RecordProof
	for _, hash := range words[5:] {
		proof = append(proof, must(tlog.ParseHash(hash)))
	}
	leaf := tlog.RecordHash(must(base64.StdEncoding.DecodeString(words[2])))
	index, size := must(strconv.ParseInt(words[4], 10, 64)), must(strconv.ParseInt(tree[1], 10, 64))
	if err := tlog.CheckRecord(proof, size, must(tlog.ParseHash(tree[2])), index, leaf); err != nil {
		log.Fatal(err)
	}
	fmt.Printf("entry %d of %s\n", index, opened.Sigs[0].Name)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
