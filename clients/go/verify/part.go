package verify

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"strings"
)

const magic = "c2sp.org/tlog-proof@v1"

const maxPartSize, maxFileSize = 1 << 22, 1 << 24

// Checkpoint is a tree whose root a trusted key has signed.
type Checkpoint struct {
	Origin   string
	TreeSize uint64
	Root     [32]byte
	Height   uint64   // 0 in a witnessed checkpoint, which names no block.
	Signers  []string // The members that have signed, in a consortium ledger.

	Witnesses []Cosignature // The policy's witnesses that have cosigned, in its order.
}

// Part is an entry of such a tree (RFC 9162).
type Part struct {
	Checkpoint
	Entry    Entry
	Index    uint64
	LeafHash [32]byte
}

// VerifyCheckpoint verifies the signature of a checkpoint, and its witnesses if the keys have a policy.
func (keys *Keys) VerifyCheckpoint(file []byte) (Checkpoint, error) {
	n, err := readNote(string(file))
	if err != nil || len(n.lines) < 3 || len(n.lines) > 4 {
		return Checkpoint{}, cmp.Or(err, fault("it is no checkpoint"))
	}
	var p parser
	tree := Checkpoint{Origin: n.lines[0], TreeSize: p.number(n.lines[1]), Root: p.hash(n.lines[2])}
	if len(n.lines) == 4 {
		height, block, _ := strings.Cut(p.after(n.lines[3], "block"), " ")
		p.hash(block)
		tree.Height = p.number(height)
		p.require(tree.Height > 0, "it is no checkpoint")
	}
	trusted := keys.withInherited(tree.Origin)
	if keys.policy != nil && p.err == nil {
		// With a policy no timeline inherits keys: a setback needs the verifier's consent.
		trusted = slices.DeleteFunc(trusted, func(k *key) bool { return k.isInherited })
		tree.Witnesses, p.err = keys.policy.open(n)
	}
	tree.Signers, err = n.check(tree.TreeSize, trusted, len(tree.Witnesses) > 0)
	if err := cmp.Or(p.err, err); err != nil {
		return Checkpoint{}, err
	}
	return tree, nil
}

func (keys *Keys) verifyPart(text string) (Part, error) {
	p := parser{checkLength(text, maxPartSize, "a part")}
	proof, signed, _ := strings.Cut(text, "\n\n")
	lines := strings.Split(proof, "\n")
	p.require(lines[0] != magic+"\r", "its line ends were changed to CRLF: keep a receipt as bytes")
	p.require(lines[0] == magic, "a receipt begins with '"+magic+"'")
	p.require(len(lines) >= 3 && len(lines) <= 3+64, "it is no receipt")
	if p.err != nil {
		return Part{}, p.err
	}
	entry, index := p.base64(p.after(lines[1], "extra")), p.number(p.after(lines[2], "index"))
	var path [][32]byte
	for _, line := range lines[3:] {
		path = append(path, p.hash(line))
	}
	tree, err := keys.VerifyCheckpoint([]byte(signed))
	if err := cmp.Or(p.err, err); err != nil {
		return Part{}, err
	}
	part := Part{Checkpoint: tree, Index: index, LeafHash: sha256.Sum256(append([]byte{0}, entry...))}
	if index >= tree.TreeSize || !part.leadsToRoot(path) {
		return Part{}, fault("the entry, its index and its path do not lead to the root that was signed: one of them was changed")
	}
	part.Entry, err = readEntry(entry)
	return part, err
}

// node is the node's number in its level, and last that of the level's last node.
func (part Part) leadsToRoot(path [][32]byte) bool {
	hash, node, last := part.LeafHash, part.Index, part.TreeSize-1
	for _, sibling := range path {
		if last == 0 {
			return false
		}
		for node == last && node%2 == 0 { // A last node without a sibling moves up unchanged.
			node, last = node/2, last/2
		}
		left, right := hash, sibling
		if node%2 == 1 {
			left, right = sibling, hash
		}
		hash, node, last = sha256.Sum256(slices.Concat([]byte{1}, left[:], right[:])), node/2, last/2
	}
	return last == 0 && hash == part.Root
}
