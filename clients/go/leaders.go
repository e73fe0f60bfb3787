package synod

import (
	"strings"
	"sync"
	"time"
)

const (
	maxLedgers      = 10_000
	missesPerSearch = 16               // A client that makes only a few requests would gain less than a search costs.
	searchPause     = 30 * time.Second // An address is not asked for so long after it was asked, or has failed.
)

// leaders knows which configured address leads which ledger (docs/reference/api/README.md, "Finding the leader").
type leaders struct {
	servers []string

	mutex    sync.Mutex
	nodes    map[string]node
	byLedger map[string]string
	misses   int
}

type node struct {
	alias       string
	isAsked     bool
	pausedUntil time.Time
}

func newLeaders(servers []string) *leaders {
	return &leaders{servers: servers, nodes: map[string]node{}, byLedger: map[string]string{}}
}

// ledgerOf returns the ledger of a request, or "" if it has none.
func ledgerOf(path string) string {
	name, ok := strings.CutPrefix(path, "/v1/ledgers/")
	if !ok {
		return ""
	}
	if end := strings.IndexAny(name, "/?"); end >= 0 {
		return name[:end]
	}
	return name
}

// find returns the address of a ledger's leader, or "" if it is not known.
func (l *leaders) find(ledger string) string {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.serverOf(l.byLedger[ledger])
}

// learn takes a response about a ledger, and returns the addresses to ask for their aliases now.
func (l *leaders) learn(server, ledger string, a attempt) []string {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if alias := l.nodes[server].alias; alias != "" && alias != a.silo {
		l.nodes[server] = forgotten() // The address is a load balancer's, or another process has taken it.
	}
	if a.leader == "" {
		return nil
	}
	if len(l.byLedger) == maxLedgers && l.byLedger[ledger] == "" {
		clear(l.byLedger)
	}
	l.byLedger[ledger] = a.leader
	if a.leader == a.silo || l.serverOf(a.leader) != "" {
		return nil
	}
	if l.misses++; l.misses%missesPerSearch != 0 {
		return nil
	}
	return l.beginSearch()
}

// identify notes the alias that an address has given, unless the address has failed since it was asked.
func (l *leaders) identify(server, alias string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if n := l.nodes[server]; n.isAsked {
		l.nodes[server] = node{alias: alias, pausedUntil: n.pausedUntil}
	}
}

// forget stops preferring an address, until a later search has identified it.
func (l *leaders) forget(server string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.nodes[server] = forgotten()
}

func forgotten() node { return node{pausedUntil: time.Now().Add(searchPause)} }

// Identified addresses are asked too, since the silo at an unused one may have been replaced.
func (l *leaders) beginSearch() (due []string) {
	now := time.Now()
	for _, server := range l.servers {
		if n := l.nodes[server]; !now.Before(n.pausedUntil) {
			l.nodes[server] = node{alias: n.alias, isAsked: true, pausedUntil: now.Add(searchPause)}
			due = append(due, server)
		}
	}
	return due
}

func (l *leaders) serverOf(alias string) string {
	for _, server := range l.servers {
		if alias != "" && l.nodes[server].alias == alias {
			return server
		}
	}
	return ""
}
