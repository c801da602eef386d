package dialog

// A KeyUse says what a character of a topic's name would do in a dialog. The dashboard needs that to tell an answer
// from a name that the operator types in the belief that a text field is open.
type KeyUse uint8

const (
	// A StrayKey shows that the operator may be typing, usually because it means nothing in the dialog.
	StrayKey KeyUse = iota

	// A HarmlessKey is as suspect as a StrayKey, but keeps working during typing.
	HarmlessKey

	// A CursorKey only moves the cursor or turns the page. It always works, and is no sign of typing.
	CursorKey

	// A CommandKey answers the dialog or runs one of its commands, except during typing.
	CommandKey

	// A TextKey goes into a text field.
	TextKey
)

// CommandKeyIf returns the use of a key that the dialog offers only at times.
func CommandKeyIf(isOffered bool) KeyUse {
	if isOffered {
		return CommandKey
	}
	return StrayKey
}

// UseOfMove returns the use of a letter that moves the cursor or turns the page. Names such as "kyc" and "json" begin
// with a move and an answer, so the move is suspect if that answer would change a real cluster at once.
func UseOfMove(answerActsAtOnce bool) KeyUse {
	if answerActsAtOnce {
		return HarmlessKey
	}
	return CursorKey
}
