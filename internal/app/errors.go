package app

// UnknownError means that there is no answer, for example because of a lost connection or a
// missing permission.
type UnknownError struct{ Err error }

func (e *UnknownError) Error() string { return e.Err.Error() }

func (e *UnknownError) Unwrap() error { return e.Err }

func unknown(err error) error { return &UnknownError{err} }
