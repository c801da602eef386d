package debugger

import (
	"fmt"

	"kstate/model"
)

// checkChannels returns the controller's broker channels and an alert about the first unresponsive
// broker, if any. It also notifies the operator when a broker stops or resumes responding, because
// the controller itself waits silently for as long as the broker is registered.
func (s *Session) checkChannels() (all []model.Channel, alert string) {
	all = s.opt.Env.Channels()
	now := s.opt.Clock()
	silent := map[int32]bool{}
	for i := range all {
		c := &all[i]
		ms := c.Silent(now)
		if ms == 0 {
			continue
		}
		silent[c.Broker] = true
		text := fmt.Sprintf("broker %d has not responded for %d s: %s", c.Broker, ms/1000, c.Head)
		if alert == "" {
			alert = text
		}
		if !s.reported.wasSilent(c.Broker) {
			s.notify(model.Warn, text+describeSilence(c))
			s.Remark(text) // otherwise a replay would end before the silence shows
		}
	}
	for i := range all {
		if id := all[i].Broker; s.reported.wasSilent(id) && !silent[id] {
			s.notify(model.Info, fmt.Sprintf("broker %d is responding again", id))
		}
	}
	s.reported.updateSilent(silent)
	return all, alert
}

// describeSilence returns details about an unresponsive broker's channel, to be appended to the
// warning about that broker.
func describeSilence(c *model.Channel) string {
	text := ""
	if !c.Connected {
		text = "; it is not connected"
	}
	if behind := c.Depth - 1; behind > 0 {
		text += "; queued behind it: " + model.Plural(behind, "request")
	}
	return text + "; the controller will wait until the broker responds or goes down"
}
