package debugger

import (
	"fmt"

	"kstate/internal/util/text"
	"kstate/model"
)

// checkChannels returns the controller's broker channels and an alert about the first unresponsive
// broker, if any. It also notifies the operator when a broker stops or resumes responding, because
// the controller itself waits silently for as long as the broker is registered.
func (s *Session) checkChannels() (channels []model.Channel, alert string) {
	channels = s.opt.Env.Channels()
	now := s.opt.Clock()

	isSilent := map[int32]bool{}
	for i := range channels {
		c := &channels[i]
		silentMillis := c.Silent(now)
		if silentMillis == 0 {
			continue
		}
		isSilent[c.Broker] = true

		// Head is the oldest request that the broker hasn't responded to.
		message := fmt.Sprintf("broker %d has not responded for %d s: %s", c.Broker, silentMillis/1000, c.Head)
		if alert == "" {
			alert = message
		}
		if !s.reported.wasSilent(c.Broker) {
			s.notify(model.Warn, message+describeSilence(c))

			// Add a note to the history too. Otherwise a replay would end before the silence shows.
			s.Remark(message)
		}
	}

	for _, c := range channels {
		if s.reported.wasSilent(c.Broker) && !isSilent[c.Broker] {
			s.notify(model.Info, fmt.Sprintf("broker %d is responding again", c.Broker))
		}
	}

	s.reported.updateSilent(isSilent)
	return channels, alert
}

// describeSilence returns details about an unresponsive broker's channel, to be appended to the
// warning about that broker.
func describeSilence(c *model.Channel) string {
	alert := ""
	if !c.Connected {
		alert = "; it is not connected"
	}
	if behind := c.Depth - 1; behind > 0 {
		alert += "; queued behind it: " + text.Plural(behind, "request")
	}
	return alert + "; the controller will wait until the broker responds or goes down"
}
