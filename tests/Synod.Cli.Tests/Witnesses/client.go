// A client of C2SP tlog-witness that shares no code with Synod. It drives a follower that has cosigned nothing through every status.
//
// Usage: client LEDGER-URL SIGNING-KEY-FILE WITNESS-KEY WITNESS-URL
package main

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/asn1"
	"encoding/base64"
	"encoding/binary"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"math/big"
	"net/http"
	"os"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"
)

func main() {
	ledger, url := os.Args[1], os.Args[4]
	block, _ := pem.Decode(must(os.ReadFile(os.Args[2])))
	service := signer{parseKey(get(ledger+"/key", 200)), must(x509.ParsePKCS8PrivateKey(block.Bytes)).(*ecdsa.PrivateKey)}
	ordinary := get(ledger+"/shards/0/log/checkpoint", 200)
	n := must(strconv.ParseInt(strings.Split(ordinary, "\n")[1], 10, 64))
	leaves := get(fmt.Sprintf("%s/shards/0/log/tile/0/000.p/%d", ledger, n), 200)
	invented := strings.Repeat("x", tlog.HashSize)
	honest, forked := treeOf(leaves+invented), treeOf(leaves[:len(leaves)-tlog.HashSize]+invented)
	monitor := fmt.Sprintf("%s/%x/checkpoint", url, sha256.Sum256([]byte(service.name)))
	stranger, forger, unknown := service, service, service
	stranger.name, forger.private, unknown.id = "other.example/bank/0", must(ecdsa.GenerateKey(service.private.Curve, rand.Reader)), 7
	witness := note.VerifierList(parseKey(os.Args[3]))

	post := func(status int, what, body string) string {
		log.SetPrefix(what + ": ")
		answer := read(must(http.Post(url+"/add-checkpoint", "", strings.NewReader(body))), status)
		if status == 200 {
			must(note.Open([]byte(strings.SplitN(body, "\n\n", 2)[1]+answer), witness))
		}
		fmt.Println(status, what)
		return answer
	}
	get(monitor, 404)
	post(400, "no request", "old 00\n\n")
	post(400, "four lines", "old 0\n\n"+ordinary)
	post(413, "too long", strings.Repeat("x", 70000))
	post(404, "unknown origin", "old 0\n\n"+honest.sign(stranger, 3))
	post(403, "unknown key", "old 0\n\n"+honest.sign(unknown, 3))
	post(403, "wrong signature", "old 0\n\n"+honest.sign(forger, 3))
	post(400, "old size too large", "old 4\n\n"+honest.sign(service, 3))
	post(422, "proof from the empty tree", fmt.Sprintf("old 0\n%s\n\n", honest[0])+honest.sign(service, 3))
	post(422, "empty tree with a root", "old 0\n\n"+service.checkpoint(0, honest[0]))
	post(200, "first checkpoint", "old 0\n\n"+honest.sign(service, 3))
	require(post(409, "wrong old size", "old 0\n\n"+honest.sign(service, n)) == "3\n", "another size")
	post(422, "wrong proof", forked.prove(3, n)+honest.sign(service, n))
	post(422, "consistent, but not the copy", forked.prove(3, n)+forked.sign(service, n))
	post(200, "growth", honest.prove(3, n)+honest.sign(service, n))
	post(422, "another root of that size", forked.prove(n, n)+forked.sign(service, n))
	last := post(200, "repeat", honest.prove(n, n)+honest.sign(service, n))
	post(503, "not copied", honest.prove(n, n+1)+honest.sign(service, n+1))
	shown := get(monitor, 200)
	require(strings.HasSuffix(shown, last) && len(must(note.Open([]byte(shown), witness)).UnverifiedSigs) == 1, shown)
}

// tree has the stored hashes of a log.
type tree []tlog.Hash

func treeOf(leaves string) (t tree) {
	for i := 0; i*tlog.HashSize < len(leaves); i++ {
		var leaf tlog.Hash
		copy(leaf[:], leaves[i*tlog.HashSize:])
		t = append(t, must(tlog.StoredHashesForRecordHash(int64(i), leaf, t))...)
	}
	return t
}

func (t tree) ReadHashes(indexes []int64) (hashes []tlog.Hash, _ error) {
	for _, i := range indexes {
		hashes = append(hashes, t[i])
	}
	return hashes, nil
}

func (t tree) prove(old, size int64) string {
	text := fmt.Sprintf("old %d\n", old)
	for _, hash := range must(tlog.ProveTree(size, old, t)) {
		text += hash.String() + "\n"
	}
	return text + "\n"
}

func (t tree) sign(s signer, size int64) string {
	return s.checkpoint(size, must(tlog.TreeHash(size, t)))
}

// key is a verifier key. As a note.Verifier it takes cosignatures.
type key struct {
	name   string
	id     uint32
	public []byte
}

func parseKey(text string) key {
	parts := strings.SplitN(strings.TrimSpace(text), "+", 3)
	return key{parts[0], uint32(must(strconv.ParseUint(parts[1], 16, 32))), must(base64.StdEncoding.DecodeString(parts[2]))[1:]}
}

func (k key) Name() string { return k.name }

func (k key) KeyHash() uint32 { return k.id }

func (k key) Verify(text, signature []byte) bool {
	time := binary.BigEndian.Uint64(signature)
	return time > 0 && ed25519.Verify(k.public, fmt.Appendf(nil, "cosignature/v1\ntime %d\n%s", time, text), signature[8:])
}

type signer struct {
	key
	private *ecdsa.PrivateKey
}

// Sign uses the smaller of the two values of s, as Synod demands.
func (k signer) Sign(text []byte) ([]byte, error) {
	hash := sha256.Sum256(text)
	r, s, err := ecdsa.Sign(rand.Reader, k.private, hash[:])
	if err != nil {
		return nil, err
	}
	if other := new(big.Int).Sub(k.private.Params().N, s); other.Cmp(s) < 0 {
		s = other
	}
	return asn1.Marshal([]*big.Int{r, s})
}

func (k signer) checkpoint(size int64, root tlog.Hash) string {
	return string(must(note.Sign(&note.Note{Text: fmt.Sprintf("%s\n%d\n%s\n", k.name, size, root)}, k)))
}

func get(url string, status int) string { return read(must(http.Get(url)), status) }

func read(answer *http.Response, status int) string {
	body := must(io.ReadAll(answer.Body))
	require(answer.Body.Close() == nil && answer.StatusCode == status, fmt.Sprintf("%s %s", answer.Status, bytes.TrimSpace(body)))
	require((answer.Header.Get("Content-Type") == "text/x.tlog.size") == (status == 409), "another content type")
	return string(body)
}

func require(holds bool, otherwise string) {
	if !holds {
		log.Fatal(otherwise)
	}
}

func must[T any](value T, err error) T {
	require(err == nil, fmt.Sprint(err))
	return value
}
