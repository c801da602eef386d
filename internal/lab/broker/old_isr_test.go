package broker

import (
	"time"
)

func after(d time.Duration) time.Time { return epoch0.Add(d) }
