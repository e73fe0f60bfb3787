package verify

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Keys are the verifier keys that you trust. Goroutines may share them.
type Keys struct {
	all    []*key
	policy *policy
}

// ParseKeys reads files of verifier keys, and follows their signed changes. Changes that no trusted key has signed are ignored.
func ParseKeys(files ...[]byte) (*Keys, error) {
	keys := &Keys{}
	var changes []string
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
				changes = append(changes, strings.Join(lines[:used], "\n")+"\n")
			}
			lines = lines[used:]
		}
	}
	for _, change := range changes {
		if err := keys.follow(change); err != nil {
			return nil, err
		}
	}
	return keys, nil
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

func (keys *Keys) follow(change string) error {
	n, err := readNote(change)
	if err != nil || len(n.lines) != 3 {
		return fault("a file of keys has something else in it")
	}
	var p parser
	origin, size := n.lines[0], p.number(p.after(n.lines[1], "next key after"))
	next, err := readKey(n.lines[2])
	p.require(err == nil && next.origin == origin, "a change of key is for another log than the key")
	if p.err != nil {
		return cmp.Or(err, p.err)
	}
	known := keys.of(origin)
	at := slices.IndexFunc(known, func(k *key) bool { return n.signatures[k.keyName] != nil })
	if at < 0 {
		return nil
	}
	signer := known[at]
	if _, err := n.check(0, []*key{signer}, false); err != nil {
		return err
	}
	if signer.next != nil && (signer.last != size || signer.next.material != next.material) {
		return fault("a key of %s has two successors: one of the changes is forged, or of a copy of the log", origin)
	}
	signer.last, signer.next, next.isInherited = size, next, signer.isInherited
	keys.add(signer)
	keys.add(next)
	return nil
}

// A key's name is not part of what it signs, so only keys with the name of the origin count. But keys that name no timeline of a shard
// verify all its timelines, except one that a different key has replaced, which may be stolen.
func (keys *Keys) of(origin string) []*key {
	named := slices.DeleteFunc(slices.Clone(keys.all), func(k *key) bool { return k.origin != origin })
	shard, isTimeline := splitOrigin(origin)
	if !isTimeline {
		return named
	}
	var inherited []*key
	barred := map[string]bool{}
	for _, k := range keys.all {
		itsShard, namesTimeline := splitOrigin(k.origin)
		if k.members != nil || itsShard != shard {
			continue
		}
		if namesTimeline && !k.isInherited {
			return named
		}
		if k.origin == origin || (k.next != nil && k.next.material != k.material) {
			barred[k.material] = true
		}
		inherited = append(inherited, &key{keyName: keyName{origin, k.id}, material: k.material, isInherited: true})
	}
	return append(named, slices.DeleteFunc(inherited, func(k *key) bool { return barred[k.material] })...)
}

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
