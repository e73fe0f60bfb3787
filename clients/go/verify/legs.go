package verify

import (
	"hash/fnv"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"synod.example/synod"
)

const maxShards = 256

// layout says on which shard an account is.
type layout struct {
	shards     uint64
	isTogether bool
}

// checkLegs checks that the decision in parts[at] is followed by the legs of all its participants.
func checkLegs(parts []Part, at int) error {
	var p parser
	ledger, shard := path.Split(parts[at].Origin)
	decision, home := parts[at].Entry, p.number(shard)
	if p.err != nil || ledger == "" || len(decision.votes) == 0 || len(decision.Transfers) == 0 {
		return faultAt(at+1, "it is no decision of a shard")
	}

	// A receipt does not have the ledger's layout. One layout must give this home and these participants.
	var layouts []layout
	for shards := uint64(2); shards <= maxShards; shards++ {
		layouts = append(layouts, layout{shards, false}, layout{shards, true})
	}
	if layouts = slices.DeleteFunc(layouts, func(l layout) bool { return !l.decides(decision, home) }); len(layouts) == 0 {
		return faultAt(at+1, "whatever the number of shards, %q has another home or other participants than this", decision.ID)
	}
	for n, v := range decision.votes {
		i, origin := at+1+n, ledger+strconv.FormatUint(v.shard, 10)
		isIt := i < len(parts) && parts[i].Origin == origin && parts[i].Index == v.index && parts[i].LeafHash == v.leafHash
		if !isIt || !isLegOf(parts[i].Entry, decision, home) {
			return faultAt(i+1, "it is missing: the leg in entry %d of %s", v.index, origin)
		}
		layouts = slices.DeleteFunc(layouts, func(l layout) bool { return !l.holds(parts[i].Entry, decision, v.shard) })
		if len(layouts) == 0 {
			return faultAt(i+1, "the leg holds other transfers than those of %q that touch its shard", decision.ID)
		}
	}
	return nil
}

func isLegOf(leg, decision Entry, home uint64) bool {
	isPending := decision.Kind == ReservedAcrossShards || decision.formulas != nil
	return leg.Kind == Prepared && leg.ID == decision.ID && leg.home == home && leg.attempt == decision.attempt &&
		leg.isPending == isPending && leg.PastOverdraft == decision.PastOverdraft
}

func (l layout) decides(decision Entry, home uint64) bool {
	decider := decision.Transfers[0].Debit
	if decision.formulas != nil {
		decider = decision.formulas[0].account
	} else if decision.Bounds != nil {
		decider = decision.Bounds[0].Account
	}
	if home >= l.shards || (decision.Reverses == "" && l.shardOf(decider) != home) {
		return false
	}
	voters := map[uint64]bool{}
	for _, transfer := range decision.Transfers {
		voters[l.shardOf(transfer.Debit)], voters[l.shardOf(transfer.Credit)] = true, true
	}
	delete(voters, home)
	return slices.EqualFunc(slices.Sorted(maps.Keys(voters)), decision.votes, func(shard uint64, v vote) bool { return shard == v.shard })
}

// Computed amounts may come to less than was held, unless they have a total.
func (l layout) holds(leg, decision Entry, shard uint64) bool {
	var transfers []synod.Transfer
	var assets []string
	for i, transfer := range decision.Transfers {
		if l.shardOf(transfer.Debit) == shard || l.shardOf(transfer.Credit) == shard {
			transfers, assets = append(transfers, transfer), append(assets, decision.Assets[i])
		}
	}
	mayBeLess := decision.formulas != nil && decision.Total == nil
	return slices.Equal(leg.Assets, assets) && (slices.Equal(leg.Transfers, transfers) || (mayBeLess && covers(leg.Transfers, transfers)))
}

// shardOf takes FNV-1a of the id or of its first part, and folds the high half into the low one.
func (l layout) shardOf(account string) uint64 {
	if l.isTogether {
		account, _, _ = strings.Cut(account, ":")
	}
	hash := fnv.New64a()
	hash.Write([]byte(account))
	return (hash.Sum64() ^ hash.Sum64()>>32) % l.shards
}

// covers reports whether posted has the same accounts in the same order, with at most the held amounts.
func covers(held, posted []synod.Transfer) bool {
	return slices.EqualFunc(held, posted, func(one, other synod.Transfer) bool {
		return one.Debit == other.Debit && one.Credit == other.Credit && one.Amount.Cmp(other.Amount) >= 0
	})
}
