package journal

import "time"

// Options configures a Writer. Path and Header are required.
type Options struct {
	Path   string
	Header Header // the Writer sets Format, Recording, Part, From, Oldest and Began

	// MaxBytes limits the total size of the recording's files. The default is 1 GiB.
	MaxBytes int64
	// QueueBytes limits the memory for records that are not encoded yet. The default is 32 MiB.
	QueueBytes int64
	// Clock returns the current time. The default is time.Now.
	Clock func() time.Time
	// Open, if set, provides a Sink to use instead of the file at Path. Tests use it to simulate a
	// failing disk.
	Open func(h Header) (Sink, error)

	// Only tests change these from their defaults.
	maxOutputBytes int64         // limits the memory for blocks that are waiting for the disk
	flushAfter     time.Duration // how long a line may wait until it is written
	closeAfter     time.Duration // how long Close waits, since kstate must exit even if the disk hangs
}

const (
	defaultMaxBytes       = 1 << 30
	defaultQueueBytes     = 32 << 20
	defaultMaxOutputBytes = 32 << 20
	defaultFlushAfter     = 500 * time.Millisecond
	defaultCloseAfter     = 10 * time.Second
)

func (opt *Options) setDefaults() {
	if opt.MaxBytes <= 0 {
		opt.MaxBytes = defaultMaxBytes
	}
	if opt.QueueBytes <= 0 {
		opt.QueueBytes = defaultQueueBytes
	}
	if opt.flushAfter <= 0 {
		opt.flushAfter = defaultFlushAfter
	}
	if opt.closeAfter <= 0 {
		opt.closeAfter = defaultCloseAfter
	}
	if opt.Clock == nil {
		opt.Clock = time.Now
	}
}
