package verify

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Keys are the verifier keys that you trust. Goroutines may share them.
type Keys struct {
	all    []*key
	policy *policy
}

type change struct {
	note
	size uint64
	next *key
}

// ParseKeys reads files of verifier keys, and follows their signed changes. Changes that no trusted key has signed are ignored.
func ParseKeys(files ...[]byte) (*Keys, error) {
	keys := &Keys{}
	var changes []change
	for _, file := range files {
		lines := linesOf(file)
		for len(lines) > 0 {
			used := 1
			if strings.Contains(lines[0], "+") {
				k, err := readKey(lines[0])
				if err != nil {
					return nil, err
				}
				keys.add(k)
			} else if lines[0] != "" {
				used = linesOfNote(lines)
				c, err := readChange(lines[:used])
				if err != nil {
					return nil, err
				}
				changes = append(changes, c)
			}
			lines = lines[used:]
		}
	}

	// A shard's tree grows through all its timelines, so the sizes give the order of its changes, whatever their order in the files.
	slices.SortFunc(changes, func(a, b change) int { return cmp.Or(cmp.Compare(a.size, b.size), cmp.Compare(a.source, b.source)) })
	for _, c := range changes {
		if err := keys.follow(c); err != nil {
			return nil, err
		}
	}
	return keys, nil
}

var lineBreak = regexp.MustCompile("\r\n|[\n\f\r\u0085\u2028\u2029]")

// linesOf drops white space and byte order marks around each line: editors and mail programs add them.
func linesOf(file []byte) []string {
	lines := lineBreak.Split(string(file), -1)
	for i, line := range lines {
		lines[i] = strings.TrimFunc(line, func(c rune) bool { return unicode.IsSpace(c) || c == '\ufeff' })
	}
	return lines
}

// A note ends with its last signature.
func linesOfNote(lines []string) int {
	for i := 1; i < len(lines); i++ {
		if strings.HasPrefix(lines[i-1], signatureMark+" ") && !strings.HasPrefix(lines[i], signatureMark+" ") {
			return i
		}
	}
	return len(lines)
}

func (keys *Keys) add(added *key) {
	if !slices.ContainsFunc(keys.all, func(k *key) bool { return k.origin == added.origin && k.material == added.material }) {
		keys.all = append(keys.all, added)
	}
}

func readChange(lines []string) (change, error) {
	n, err := readNote(strings.Join(lines, "\n") + "\n")
	if err != nil || len(n.lines) != 3 {
		return change{}, fault("a file of keys has something else in it")
	}
	var p parser
	size := p.number(p.after(n.lines[1], "next key after"))
	next, err := readKey(n.lines[2])
	p.require(err == nil && next.origin == n.lines[0], "a change of key is for another log than the key")
	return change{n, size, next}, cmp.Or(err, p.err)
}

func (keys *Keys) follow(c change) error {
	origin := c.next.origin
	known := keys.withInherited(origin)

	// Timelines that share a key share its successor too, so it may have only one in all of them.
	for _, k := range keys.sharedByTimelines(origin) {
		if k.origin != origin && k.hasOtherSuccessor() && k.material != c.next.material {
			known = append(known, &key{keyName: keyName{origin, k.id}, material: k.material, next: k.next})
		}
	}
	signers := slices.DeleteFunc(known, func(k *key) bool { return k.origin != origin || c.signatures[k.keyName] == nil })
	if len(signers) == 0 {
		return nil
	}
	if _, err := c.check(0, signers, false); err != nil {
		return err
	}
	for _, signer := range signers {
		if signer.next != nil && (signer.next.origin != origin || signer.last != c.size || signer.next.material != c.next.material) {
			return fault("a key of %s has two successors: one of the changes is forged, or of a copy of the log", origin)
		}
		signer.last, signer.next = c.size, c.next
		keys.add(signer)
	}
	c.next.isInherited = !slices.ContainsFunc(signers, func(k *key) bool { return !k.isInherited })
	keys.add(c.next)
	return nil
}

// Keys that name no timeline of a shard verify all its timelines, except one that a different key has replaced, which may be stolen.
func (keys *Keys) withInherited(origin string) []*key {
	all := slices.Clone(keys.all)
	if _, isTimeline := splitOrigin(origin); !isTimeline {
		return all
	}
	shared := keys.sharedByTimelines(origin)
	for _, k := range shared {
		bars := func(other *key) bool {
			return other.material == k.material && (other.origin == origin || other.hasOtherSuccessor())
		}
		if !slices.ContainsFunc(shared, bars) {
			all = append(all, &key{keyName: keyName{origin, k.id}, material: k.material, isInherited: true})
		}
	}
	return all
}

// sharedByTimelines returns the keys of an origin's shard; none if the user has chosen a timeline of it.
func (keys *Keys) sharedByTimelines(origin string) (shared []*key) {
	shard, _ := splitOrigin(origin)
	number := origin[strings.LastIndex(origin, "/")+1:] // It spares parsing the names of other shards.
	for _, k := range keys.all {
		if !strings.HasSuffix(k.origin, number) {
			continue
		}
		itsShard, namesTimeline := splitOrigin(k.origin)
		if k.members != nil || itsShard != shard {
			continue
		}
		if namesTimeline && !k.isInherited {
			return nil
		}
		shared = append(shared, k)
	}
	return shared
}

func (k *key) hasOtherSuccessor() bool { return k.next != nil && k.next.material != k.material }

var originParts = regexp.MustCompile(`^(.+?)(/timeline-[0-9a-f]{8})?(/[^/]+/[0-9]+)$`)

// splitOrigin returns the origin without its timeline. In a timeline, the store's prefix is cut to 169 characters.
func splitOrigin(origin string) (shard string, isTimeline bool) {
	match := originParts.FindStringSubmatch(origin)
	if match == nil {
		return origin, false
	}
	prefix, timeline := match[1], match[2]
	if timeline == "/timeline-00000000" {
		prefix, timeline = prefix+timeline, ""
	}
	return prefix[:min(len(prefix), 169)] + match[3], timeline != ""
}
