// A monitor of one shard. Go's sumdb/tlog and sumdb/note do the verifying; this file adds the paths of C2SP tlog-tiles and ECDSA.
//
//	monitor LOG-URL VERIFIER-KEY STATE-FILE
package main

import (
	"crypto/ecdsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"
)

const (
	tileHeight = 8
	tileWidth  = 1 << tileHeight
	ecdsaType  = 0x02
)

func main() {
	if len(os.Args) != 4 {
		fmt.Fprintln(os.Stderr, "usage: monitor LOG-URL VERIFIER-KEY STATE-FILE")
		os.Exit(2)
	}
	if err := follow(log(strings.TrimSuffix(os.Args[1], "/")), os.Args[2], os.Args[3]); err != nil {
		fmt.Fprintln(os.Stderr, "monitor:", err)
		os.Exit(1)
	}
}

// follow verifies the newest checkpoint, that its tree continues the one in the state file, and all entries between the two.
func follow(l log, key, state string) error {
	v, err := parseKey(key)
	if err != nil {
		return err
	}
	var old tlog.Tree
	if kept, err := os.ReadFile(state); err == nil {
		if old, err = v.open(kept); err != nil {
			return fmt.Errorf("%s: %w", state, err)
		}
	} else if !errors.Is(err, os.ErrNotExist) {
		return err
	}

	checkpoint, err := l.get("checkpoint")
	if err != nil {
		return err
	}
	tree, err := v.open(checkpoint)
	if err != nil {
		return err
	}

	// This reader returns only hashes that lead to the signed root.
	hashes := tlog.TileHashReader(tree, l)
	if old.N > 0 {
		proof, err := tlog.ProveTree(tree.N, old.N, hashes)
		if err == nil {
			err = tlog.CheckTree(proof, tree.N, tree.Hash, old.N, old.Hash)
		}
		if err != nil {
			return fmt.Errorf("the tree of %d entries is not shown to continue the tree of %d: %w", tree.N, old.N, err)
		}
	}
	for n := old.N / tileWidth; n*tileWidth < tree.N; n++ {
		if err := l.checkBundle(n, tree.N, hashes); err != nil {
			return err
		}
	}

	fmt.Printf("%s: %d entries, %d of them new, root %s\n", v.name, tree.N, tree.N-old.N, tree.Hash)
	return os.WriteFile(state, checkpoint, 0o644)
}

// log is the address of a log, and a tlog.TileReader.
type log string

func (l log) Height() int { return tileHeight }

func (l log) SaveTiles([]tlog.Tile, [][]byte) {}

func (l log) ReadTiles(tiles []tlog.Tile) ([][]byte, error) {
	data := make([][]byte, len(tiles))
	for i, tile := range tiles {
		var err error
		if data[i], err = l.get(pathOf(tile)); err != nil {
			return nil, err
		}
	}
	return data, nil
}

// pathOf turns Go's path into that of C2SP, which has no height and calls the data "entries".
func pathOf(tile tlog.Tile) string {
	return strings.NewReplacer("tile/8/data/", "tile/entries/", "tile/8/", "tile/").Replace(tile.Path())
}

// checkBundle compares the entries of tile n with their leaves.
func (l log) checkBundle(n, size int64, hashes tlog.HashReader) error {
	var leaves []int64
	for i := n * tileWidth; i < size && len(leaves) < tileWidth; i++ {
		leaves = append(leaves, tlog.StoredHashIndex(0, i))
	}
	wanted, err := hashes.ReadHashes(leaves)
	if err != nil {
		return err
	}
	bundle, err := l.get(pathOf(tlog.Tile{H: tileHeight, L: -1, N: n, W: len(leaves)}))
	if err != nil {
		return err
	}
	for i, leaf := range wanted {
		if len(bundle) < 2 {
			return fmt.Errorf("bundle %d is cut off", n)
		}
		end := 2 + int(binary.BigEndian.Uint16(bundle))
		if end > len(bundle) || tlog.RecordHash(bundle[2:end]) != leaf {
			return fmt.Errorf("entry %d is not the one in the tree", n*tileWidth+int64(i))
		}
		bundle = bundle[end:]
	}
	if len(bundle) > 0 {
		return fmt.Errorf("bundle %d has bytes after its entries", n)
	}
	return nil
}

func (l log) get(path string) ([]byte, error) {
	answer, err := http.Get(string(l) + "/" + path)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	if err == nil && answer.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s: %s", path, answer.Status, body)
	}
	return body, err
}

// verifier is a note.Verifier for the ECDSA signatures of C2SP signed-note.
type verifier struct {
	name string
	id   uint32
	key  *ecdsa.PublicKey
}

func parseKey(text string) (*verifier, error) {
	if parts := strings.SplitN(strings.TrimSpace(text), "+", 3); len(parts) == 3 {
		if data, err := base64.StdEncoding.DecodeString(parts[2]); err == nil && len(data) > 0 && data[0] == ecdsaType {
			parsed, _ := x509.ParsePKIXPublicKey(data[1:])
			if key, ok := parsed.(*ecdsa.PublicKey); ok {
				id := sha256.Sum256(data[1:])
				return &verifier{parts[0], binary.BigEndian.Uint32(id[:]), key}, nil
			}
		}
	}
	return nil, errors.New("a verifier key is one line of GET /v1/ledgers/{ledger}/key")
}

func (v *verifier) Name() string { return v.name }

func (v *verifier) KeyHash() uint32 { return v.id }

func (v *verifier) Verify(text, signature []byte) bool {
	digest := sha256.Sum256(text)
	return ecdsa.VerifyASN1(v.key, digest[:], signature)
}

// open verifies a checkpoint and returns its tree.
func (v *verifier) open(checkpoint []byte) (tree tlog.Tree, err error) {
	signed, err := note.Open(checkpoint, note.VerifierList(v))
	if err != nil {
		return tree, err
	}
	// The shards of a store share their key, so only the origin says which one this is.
	lines := strings.Split(signed.Text, "\n")
	if len(lines) < 4 || lines[0] != v.name {
		return tree, fmt.Errorf("this is no checkpoint of %s", v.name)
	}
	if tree.N, err = strconv.ParseInt(lines[1], 10, 64); err == nil {
		tree.Hash, err = tlog.ParseHash(lines[2])
	}
	return tree, err
}
