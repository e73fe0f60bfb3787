package verify

// Which logs count, and which witnesses must have cosigned (C2SP tlog-policy and tlog-cosignature; docs/reference/formats.md, "Policy").

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	logType, witnessType        = 1, 4
	maxPolicySize, maxWitnesses = 1 << 22, 32
	year10000                   = 253_402_300_800
)

// Cosignature has the name of a witness's key, and when it has cosigned, by its own clock.
type Cosignature struct {
	Name string
	Time time.Time
}

type policy struct {
	origins   map[string]bool
	witnesses []witness
	groups    []group
	quorum    string
}

type witness struct {
	name   string // Its name within the policy.
	key    keyName
	public ed25519.PublicKey
}

type group struct {
	name      string
	threshold int
	members   []string
}

// WithPolicy returns keys that verify only checkpoints that satisfy a policy of witnesses. The receiver is not changed.
func (keys *Keys) WithPolicy(file []byte) (*Keys, error) {
	if err := checkLength(string(file), maxPolicySize, "a policy"); err != nil {
		return nil, err
	}
	p := policyParser{policy: policy{origins: map[string]bool{}}, isUngrouped: map[string]bool{"none": false}, keys: map[string]bool{}}
	var refusal *Error
	for i, line := range strings.Split(strings.ReplaceAll(strings.TrimLeft(string(file), "\ufeff"), "\r\n", "\n"), "\n") {
		if p.line(line); errors.As(p.err, &refusal) {
			return nil, fault("in the policy, line %d: %s", i+1, refusal.Reason)
		}
	}
	if p.quorum == "" {
		return nil, fault("the policy has no quorum line")
	}
	return &Keys{keys.all, &p.policy}, nil
}

// open returns the first cosignature of each witness. The origin must be listed, and they must make a quorum.
func (p *policy) open(n note) (found []Cosignature, err error) {
	if !p.origins[n.lines[0]] {
		return nil, fault("no log line of the policy names %s", n.lines[0])
	}
	var missing []string
	satisfied := map[string]bool{"none": true}
	for _, w := range p.witnesses {
		for _, signature := range n.signatures[w.key] {
			cosignature, ok := w.check(n, signature)
			if !ok {
				return nil, fault("the cosignature of %s does not match", w.key.origin)
			}
			if !satisfied[w.name] {
				found, satisfied[w.name] = append(found, cosignature), true
			}
		}
		if !satisfied[w.name] {
			missing = append(missing, w.key.origin)
		}
	}
	for _, g := range p.groups { // A group's members are defined before it.
		present := slices.DeleteFunc(slices.Clone(g.members), func(name string) bool { return !satisfied[name] })
		satisfied[g.name] = len(present) >= g.threshold
	}
	if !satisfied[p.quorum] {
		return nil, fault("too few witnesses have cosigned. Missing: %s", strings.Join(missing, ", "))
	}
	return found, nil
}

func (w witness) check(n note, signature []byte) (Cosignature, bool) {
	if len(signature) != 8+ed25519.SignatureSize {
		return Cosignature{}, false
	}
	seconds := binary.BigEndian.Uint64(signature)
	message := fmt.Appendf(nil, "cosignature/v1\ntime %d\n%s\n", seconds, strings.Join(n.lines, "\n"))
	if seconds >= year10000 || !ed25519.Verify(w.public, message, signature[8:]) {
		return Cosignature{}, false
	}
	return Cosignature{w.key.origin, time.Unix(int64(seconds), 0).UTC()}, true
}

type policyParser struct {
	parser
	policy
	isUngrouped map[string]bool // Has every name that is defined.
	keys        map[string]bool
}

func (p *policyParser) line(line string) {
	isControl := func(c rune) bool { return (c < ' ' && c != '\t') || c == 0x7f }
	p.require(!strings.ContainsFunc(line, isControl), "it has a control character. Save the policy as UTF-8")
	words := strings.FieldsFunc(line, func(c rune) bool { return c == ' ' || c == '\t' })
	switch n := len(words); {
	case n == 0 || words[0][0] == '#':
	case words[0] == "log" && (n == 2 || n == 3):
		name, _ := p.key(words[1], logType)
		p.origins[name.origin] = true
	case words[0] == "witness" && (n == 3 || n == 4):
		p.require(len(p.witnesses) < maxWitnesses, fmt.Sprintf("a policy has at most %d witnesses", maxWitnesses))
		name, public := p.key(words[2], witnessType)
		p.witnesses = append(p.witnesses, witness{words[1], name, public})
		p.define(words[1])
	case words[0] == "group" && n >= 3:
		p.group(words[1], words[2], words[3:])
	case words[0] == "quorum" && n == 2:
		_, isDefined := p.isUngrouped[words[1]]
		p.require(p.quorum == "", "a policy has only one quorum")
		p.require(isDefined, "'"+words[1]+"' is not defined above")
		p.quorum = words[1]
	default:
		p.require(false, "expected 'log KEY [URL]', 'witness NAME KEY [URL]', 'group NAME all|any|NUMBER MEMBER...' or 'quorum NAME'")
	}
}

func (p *policyParser) key(text string, kind byte) (keyName, ed25519.PublicKey) {
	name, rest, _ := strings.Cut(text, "+")
	id, encoded, _ := strings.Cut(rest, "+")
	typed, err := base64.StdEncoding.DecodeString(encoded)
	digest := sha256.Sum256(append([]byte(name+"\n"), typed...))
	isNamed := isKeyName(name) && fmt.Sprintf("%x", digest[:4]) == id
	if err != nil || !isNamed || len(typed) != 1+ed25519.PublicKeySize || typed[0] != kind {
		p.require(false, fmt.Sprintf("the key is no Ed25519 key of type 0x%02x, or its name or id was changed", kind))
		return keyName{}, nil
	}

	// A cosignature does not cover its key's name, so one witness could count under two names.
	p.require(!p.keys[string(typed)], "an earlier line has the same public key")
	p.keys[string(typed)] = true
	return keyName{name, [4]byte(digest[:])}, typed[1:]
}

func (p *policyParser) group(name, word string, members []string) {
	threshold := map[string]int{"all": len(members), "any": 1}[word]
	if number, err := strconv.ParseUint(word, 10, 16); err == nil {
		threshold = int(number)
	}
	p.require(threshold >= 1 && threshold <= len(members), "a group's threshold is from 1 to the number of its members")
	for _, member := range members {
		p.require(p.isUngrouped[member], "'"+member+"' is not defined above, or is a member already")
		p.isUngrouped[member] = false
	}
	p.define(name)
	p.groups = append(p.groups, group{name, threshold, members})
}

func (p *policyParser) define(name string) {
	_, isDefined := p.isUngrouped[name]
	p.require(!isDefined, "the name '"+name+"' is taken")
	p.isUngrouped[name] = true
}
