package synod

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"
)

// servers has the addresses of one service, and the one that is in use.
type servers struct {
	all []string

	mutex     sync.Mutex
	inUse     int
	slowAt    map[string]time.Time
	busyUntil time.Time
}

var errServers = fmt.Errorf("%w: a client needs one or more servers, each a URL such as http://a.lan:5080", ErrInvalidArgument)

func newServers(addresses []string) (*servers, error) {
	s := &servers{slowAt: map[string]time.Time{}}
	for _, address := range addresses {
		parsed, err := url.Parse(address)
		if err != nil || (parsed.Scheme != "http" && parsed.Scheme != "https") || parsed.Host == "" || strings.ContainsAny(address, "?#@") {
			return nil, errServers
		}
		if address = strings.TrimRight(address, "/"); !slices.Contains(s.all, address) {
			s.all = append(s.all, address)
		}
	}
	if len(s.all) == 0 {
		return nil, errServers
	}
	return s, nil
}

func (s *servers) current() string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.all[s.inUse]
}

// leave goes on to the next address. Calls that fail at the same address together move on only once.
func (s *servers) leave(server string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.all[s.inUse] == server {
		s.inUse = (s.inUse + 1) % len(s.all)
	}
}

// probeTime is longer while all machines are slow, since leaving one then only adds work.
func (s *servers) probeTime() time.Duration {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if time.Now().Before(s.busyUntil) {
		return 4 * time.Second
	}
	return 500 * time.Millisecond
}

// noteSlow notes that a machine has not answered a probe in time.
func (s *servers) noteSlow(server string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.slowAt[server] = time.Now()
	round := time.Duration(len(s.all)) * 2 * time.Second
	if !slices.ContainsFunc(s.all, func(one string) bool { return time.Since(s.slowAt[one]) >= round }) {
		s.busyUntil = time.Now().Add(30 * time.Second)
	}
}
