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
	"slices"
	"strings"
	"unicode/utf8"
)

const signatureMark = "—"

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
	lines      []string
	signatures map[keyName][][]byte
}

// readKey reads name+id+key.
func readKey(line string) (*key, error) {
	var p parser
	origin, rest, _ := strings.Cut(strings.TrimSpace(line), "+")
	id, encoded, _ := strings.Cut(rest, "+")
	typed := string(p.base64(encoded))
	if origin == "" || typed == "" || (typed[0] != 2 && typed[0] != 0xff) {
		return nil, fault("it is no verifier key of the type that a ledger has")
	}
	k, hashed := &key{material: typed[1:]}, typed[1:]
	if typed[0] == 0xff {
		k.members, hashed = p.members(origin, k.material), origin+"\n"+typed
	}
	digest := sha256.Sum256([]byte(hashed))
	k.keyName = keyName{origin, [4]byte(digest[:])}
	p.require(hex.EncodeToString(k.id[:]) == id, "the id of a verifier key is not that of the key")
	return k, p.err
}

func (p *parser) members(origin, list string) (members []member) {
	for line := range strings.SplitSeq(list, "\n") {
		if words := strings.Split(line, " "); len(words) >= 3 && words[0] == "member" {
			members = append(members, member{words[1], string(p.base64(words[2]))})
		}
	}
	isList := strings.HasPrefix(list, "synod members 1\nledger "+origin+" ") || strings.HasPrefix(list, "synod members 2\nledger "+origin+" ")
	p.require(isList && slices.Contains([]int{4, 7, 10}, len(members)), "the key is no member list of its ledger")
	return members
}

func readNote(source string) (note, error) {
	border := strings.LastIndex(source, "\n\n")
	if border < 0 || !strings.HasSuffix(source[border+2:], "\n") {
		return note{}, fault("there is no signature")
	}
	var p parser
	p.require(utf8.ValidString(source), "the bytes are not UTF-8")
	n := note{strings.Split(source[:border], "\n"), map[keyName][][]byte{}}
	for line := range strings.SplitSeq(source[border+2:len(source)-1], "\n") {
		origin, encoded, _ := strings.Cut(p.after(line, signatureMark), " ")
		value := p.base64(encoded)
		if len(value) <= 4 {
			return note{}, fault("a line is no signature")
		}
		name := keyName{origin, [4]byte(value)}
		n.signatures[name] = append(n.signatures[name], value[4:])
	}
	return n, p.err
}

// check checks a note about a tree of this size, and returns the members that have signed, if any. Signatures of other keys are ignored.
func (n note) check(size uint64, trusted []*key, isWitnessed bool) (signers []string, err error) {
	message, isSigned := strings.Join(n.lines, "\n")+"\n", false
	for _, k := range trusted {
		for _, signature := range n.signatures[k.keyName] {
			if k.members != nil {
				signers, isSigned = signersOf(k.members, k.material, signature, message)
			} else {
				isSigned = holdsDER(k.material, signature, message)
			}
			if !isSigned {
				return nil, fault("the signature does not match: the signed text or the signature was changed")
			}
			if k.next != nil && size > k.last {
				loss := ""
				if isWitnessed {
					loss = ". Witnessed entries were given up"
				}
				return nil, fault("the key that signed was replaced: it signs trees of at most %d entries%s", k.last, loss)
			}
		}
	}
	if !isSigned {
		return nil, fault("no key that you trust for %s has signed", n.lines[0])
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
		if number <= previous || number >= len(members) || !holdsECDSA(members[number].spki, r, s, message) {
			return nil, false
		}
		signers, previous = append(signers, members[number].name), number
	}
	return signers, true
}

func holdsDER(spki string, der []byte, message string) bool {
	var numbers struct{ R, S *big.Int }
	if _, err := asn1.Unmarshal(der, &numbers); err != nil {
		return false
	}
	canonical, err := asn1.Marshal(numbers)
	return err == nil && slices.Equal(canonical, der) && holdsECDSA(spki, numbers.R, numbers.S, message)
}

// Of the two signatures that verify, only the one with the smaller s counts.
func holdsECDSA(spki string, r, s *big.Int, message string) bool {
	parsed, err := x509.ParsePKIXPublicKey([]byte(spki))
	public, ok := parsed.(*ecdsa.PublicKey)
	digest := sha256.Sum256([]byte(message))
	return err == nil && ok && public.Curve == elliptic.P256() && s.Cmp(halfOfOrder) <= 0 && ecdsa.Verify(public, digest[:], r, s)
}
