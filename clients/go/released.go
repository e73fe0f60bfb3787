package synod

import (
	"fmt"
	"net/http"
)

// unlessReleased refuses the repeat of a reservation that is voided or has expired. A service before 3.0 answers it with 200, which a
// caller would take to mean that the money is reserved.
func unlessReleased(transaction Transaction, err error) (Transaction, error) {
	var code Code
	var end, successor string
	switch {
	case err != nil:
		return transaction, err
	case transaction.Resolution != nil && transaction.Resolution.ReplacedBy != "":
		successor = transaction.Resolution.ReplacedBy
		code, end = ErrAlreadyReplaced, fmt.Sprintf("was replaced by '%s'. Continue with that one.", successor)
	case transaction.Status == "voided":
		code, end = ErrAlreadyVoided, "was voided. To reserve again, use a new id."
	case transaction.Status == "expired":
		code, end = ErrAlreadyExpired, "has expired. To reserve again, use a new id."
	default:
		return transaction, nil
	}
	problem := Problem{
		Type: problemPrefix + string(code), Title: "The pending transaction has ended.", Status: http.StatusUnprocessableEntity,
		Detail: fmt.Sprintf("The pending transaction '%s' %s", transaction.ID, end), ReplacedBy: successor,
	}
	return Transaction{}, &Error{Kind: ErrRefused, Status: problem.Status, Problem: problem}
}
