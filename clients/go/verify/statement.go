package verify

import "synod.example/synod"

// Statement is a balance, and all postings to its account since an earlier one (docs/reference/formats.md, "Statement").
type Statement struct {
	Begin    *Part // The account's opening, or an earlier balance. It is nil if the file proves a balance alone.
	Postings []Posting
	End      Part
}

// Posting is an entry, with its debits and credits of the account.
type Posting struct {
	Part
	Debits, Credits synod.Amount
}

// VerifyStatement verifies a balance proof with history. End.Origin and End.Entry.ID say which account it is of.
func (keys *Keys) VerifyStatement(file []byte) (Statement, error) {
	parts, err := keys.verifyParts(string(file))
	if err != nil {
		return Statement{}, err
	}
	last := len(parts) - 1
	begin, end := parts[0].Entry, parts[last].Entry
	switch {
	case end.Kind != BalanceStated:
		return Statement{}, faultAt(last+1, "it states no balance, and a statement ends with one")
	case last == 0:
		return Statement{End: parts[0]}, nil
	case begin.ID != end.ID || (begin.Kind != AccountOpened && begin.Kind != BalanceStated):
		return Statement{}, faultAt(1, "it is neither the opening of the account %q nor a balance of it", end.ID)
	}
	for i := 1; i <= last; i++ {
		if parts[i].Origin != parts[0].Origin || parts[i].Index <= parts[i-1].Index {
			return Statement{}, faultAt(i+1, "it does not come after the part before it in the same chain")
		}
	}

	// Totals only grow, so a missing posting shows in them.
	statement := Statement{Begin: &parts[0], End: parts[last]}
	debits, credits := end.Debits.Sub(begin.Debits), end.Credits.Sub(begin.Credits)
	for i := 1; i < last; i++ {
		posting := postingOf(parts[i], end.ID)
		if isZero(posting.Debits, posting.Credits) {
			return Statement{}, faultAt(i+1, "it posts nothing to the account %q", end.ID)
		}
		statement.Postings = append(statement.Postings, posting)
		debits, credits = debits.Sub(posting.Debits), credits.Sub(posting.Credits)
	}
	if !isZero(debits, credits) {
		return Statement{}, fault("the statement is not complete: debits of %s and credits of %s are missing, in minor units", debits, credits)
	}
	return statement, nil
}

func isZero(debits, credits synod.Amount) bool {
	return debits == synod.Amount{} && credits == synod.Amount{}
}

func postingOf(part Part, account string) Posting {
	posting := Posting{Part: part}
	if !part.Entry.Kind.isPosting() {
		return posting
	}
	for _, transfer := range part.Entry.Transfers {
		if transfer.Debit == account {
			posting.Debits = posting.Debits.Add(transfer.Amount)
		}
		if transfer.Credit == account {
			posting.Credits = posting.Credits.Add(transfer.Amount)
		}
	}
	return posting
}
