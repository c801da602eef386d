package broker

import (
	"kstate/internal/util/oserr"
)

func refused(err error) bool { return oserr.IsRefused(err) }
