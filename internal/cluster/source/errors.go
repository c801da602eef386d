package source

// UnknownError means that there is no answer, for example because of a lost connection or a
// missing permission.
type UnknownError struct{ Err error }

func (e *UnknownError) Error() string { return e.Err.Error() }

func (e *UnknownError) Unwrap() error { return e.Err }

// Unknown wraps an error in an UnknownError.
func Unknown(err error) error { return &UnknownError{err} }
