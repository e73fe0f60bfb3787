package verify

// Signed notes (C2SP signed-note), and the keys that sign them: ECDSA on P-256, or the members of a consortium.

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/sha256"
	"crypto/x509"
	"encoding/asn1"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

const signatureMark = "—"

const maxNoteSize, maxSignatures, maxMemberList = 1 << 20, 64, 2800

var memberList = regexp.MustCompile(
	`^synod members [123]\nledger (\S+) (\S{19}Z)\n((?:member [a-z0-9-]{1,32} \S+\n)+)((?:issuer [^\s\v\x85\pZ]+ \S+\n)*)$`)

// SPKI of an uncompressed point on P-256 (RFC 5480), in hex.
var spkiForm = regexp.MustCompile(`^3059301306072a8648ce3d020106082a8648ce3d03010703420004.{128}$`)

var halfOfOrder = new(big.Int).Rsh(elliptic.P256().Params().N, 1)

type keyName struct {
	origin string
	id     [4]byte
}

// key is a verifier key. One that was replaced has its successor, and the size of the last tree that it may sign.
type key struct {
	keyName
	material    string
	members     []member
	next        *key
	last        uint64
	isInherited bool
}

type member struct{ name, spki string }

type note struct {
	source     string
	lines      []string
	names      []keyName // Of the signatures, in the order of their first lines.
	signatures map[keyName][][]byte
}

func isKeyName(text string) bool {
	isForbidden := func(c rune) bool { return c < ' ' || c == '+' || unicode.IsSpace(c) }
	return text != "" && utf8.ValidString(text) && !strings.ContainsFunc(text, isForbidden)
}

// readKey reads name+id+key.
func readKey(line string) (*key, error) {
	var p parser
	origin, rest, _ := strings.Cut(line, "+")
	id, encoded, _ := strings.Cut(rest, "+")
	typed := string(p.base64(encoded))
	if !isKeyName(origin) || typed == "" || (typed[0] != 2 && typed[0] != 0xff) {
		return nil, fault("it is no verifier key of the type that a ledger has")
	}
	k, hashed := &key{material: typed[1:]}, typed[1:]
	if typed[0] == 0xff {
		k.members, hashed = p.members(origin, k.material), origin+"\n"+typed
	} else {
		p.publicKey(k.material)
	}
	digest := sha256.Sum256([]byte(hashed))
	k.keyName = keyName{origin, [4]byte(digest[:])}
	p.require(hex.EncodeToString(k.id[:]) == id, "the id of a verifier key is not that of the key")
	return k, p.err
}

func (p *parser) members(origin, list string) (members []member) {
	const otherwise = "the key is no member list of its ledger"
	match := memberList.FindStringSubmatch(list)
	if p.require(match != nil && len(list) <= maxMemberList && utf8.ValidString(list), otherwise); p.err != nil {
		return nil
	}
	names, keys, assets := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for words := range slices.Chunk(strings.FieldsFunc(match[3]+match[4], func(c rune) bool { return c == ' ' || c == '\n' }), 3) {
		if words[0] == "member" {
			p.require(!names[words[1]] && !keys[words[2]], otherwise)
			names[words[1]], keys[words[2]] = true, true
			members = append(members, member{words[1], p.publicKey(string(p.base64(words[2])))})
		} else {
			p.require(!assets[words[1]] && names[words[2]], otherwise)
			assets[words[1]] = true
		}
	}
	founded, err := time.Parse(time.RFC3339, match[2])
	p.require(match[1] == origin && err == nil && founded.Unix() > 0 && slices.Contains([]int{4, 7, 10}, len(members)), otherwise)
	return members
}

func (p *parser) publicKey(spki string) string {
	_, err := x509.ParsePKIXPublicKey([]byte(spki))
	p.require(err == nil && spkiForm.MatchString(hex.EncodeToString([]byte(spki))), "a key is not of the curve P-256")
	return spki
}

func readNote(source string) (note, error) {
	border := strings.LastIndex(source, "\n\n")
	if border < 0 || !strings.HasSuffix(source[border+2:], "\n") {
		return note{}, fault("there is no signature, or the text does not end with exactly one newline")
	}
	if strings.Count(source[border+2:], "\n") > maxSignatures {
		return note{}, fault("a note has at most %d signatures", maxSignatures)
	}
	p := parser{checkLength(source, maxNoteSize, "a note")}
	p.require(utf8.ValidString(source), "the bytes are not UTF-8")
	n := note{source: source, lines: strings.Split(source[:border], "\n"), signatures: map[keyName][][]byte{}}
	for line := range strings.SplitSeq(source[border+2:len(source)-1], "\n") {
		origin, encoded, _ := strings.Cut(p.after(line, signatureMark), " ")
		value := p.base64(encoded)
		if !isKeyName(origin) || len(value) <= 4 {
			return note{}, fault("a line is no signature")
		}
		name := keyName{origin, [4]byte(value)}
		if n.signatures[name] == nil {
			n.names = append(n.names, name)
		}
		n.signatures[name] = append(n.signatures[name], value[4:])
	}
	return n, p.err
}

// check checks a note about a tree of this size, and returns the members in the origin's first signature, if any. Every signature by a
// trusted key must hold; others are ignored. A key's name is not part of what it signs, so only a key with the name of the origin counts
// as the signer.
func (n note) check(size uint64, trusted []*key, isWitnessed bool) ([]string, error) {
	var found [][]string
	for _, name := range n.names {
		for _, k := range trusted {
			if k.keyName != name {
				continue
			}
			signers, err := n.checkLinesOf(k)
			if err != nil {
				return nil, err
			}
			if k.origin != n.lines[0] {
				continue
			}
			if k.next != nil && size > k.last {
				loss := ""
				if isWitnessed {
					loss = ". Witnessed entries were given up"
				}
				return nil, fault("the key that signed was replaced: it signs trees of at most %d entries%s", k.last, loss)
			}
			found = append(found, signers)
		}
	}
	if found == nil {
		return nil, fault("no key that you trust for %s has signed", n.lines[0])
	}
	return found[0], nil
}

// checkLinesOf checks all signatures of a key, and returns the members in the first one.
func (n note) checkLinesOf(k *key) (signers []string, err error) {
	message := strings.Join(n.lines, "\n") + "\n"
	for _, signature := range slices.Backward(n.signatures[k.keyName]) {
		var holds bool
		if k.members != nil {
			signers, holds = signersOf(k.members, k.material, signature, message)
		} else {
			holds = holdsDER(k.material, signature, message, k.origin == n.lines[0])
		}
		if !holds {
			return nil, fault("the signature does not match: the signed text or the signature was changed")
		}
	}
	return signers, nil
}

// signersOf checks the votes of all members, or the finals of more than two thirds: each a member's number, r and s.
func signersOf(members []member, list string, signature []byte, message string) (signers []string, ok bool) {
	kind, count := "vote", len(members)
	if signature[0] == 2 {
		kind, count = "final", (2*len(members)+1)/3
	}
	if signature[0] < 1 || signature[0] > 2 || len(signature) != 5+65*count || signature[1] > 0x7f {
		return nil, false
	}
	named := ""
	if !strings.HasPrefix(list, "synod members 1") {
		named = fmt.Sprintf(" %x", sha256.Sum256([]byte(list)))
	}
	message += fmt.Sprintf("%s %d%s\n", kind, binary.BigEndian.Uint32(signature[1:]), named)
	previous := -1
	for ballot := range slices.Chunk(signature[5:], 65) {
		number, r, s := int(ballot[0]), new(big.Int).SetBytes(ballot[1:33]), new(big.Int).SetBytes(ballot[33:])
		if number <= previous || number >= len(members) || !isLow(s) || !holdsECDSA(members[number].spki, r, s, message) {
			return nil, false
		}
		signers, previous = append(signers, members[number].name), number
	}
	return signers, true
}

func holdsDER(spki string, der []byte, message string, needsLowS bool) bool {
	var numbers struct{ R, S *big.Int }
	if _, err := asn1.Unmarshal(der, &numbers); err != nil {
		return false
	}
	canonical, err := asn1.Marshal(numbers)
	return err == nil && slices.Equal(canonical, der) && (!needsLowS || isLow(numbers.S)) && holdsECDSA(spki, numbers.R, numbers.S, message)
}

// Of the two signatures that verify, a ledger writes the one with the smaller s.
func isLow(s *big.Int) bool { return s.Cmp(halfOfOrder) <= 0 }

func holdsECDSA(spki string, r, s *big.Int, message string) bool {
	parsed, err := x509.ParsePKIXPublicKey([]byte(spki))
	public, ok := parsed.(*ecdsa.PublicKey)
	digest := sha256.Sum256([]byte(message))
	return err == nil && ok && ecdsa.Verify(public, digest[:], r, s)
}
