package admin

import (
	"time"

	"kstate/internal/ops/order"
	"kstate/model/command"
)

// Before a batch run reorders replicas, it may save their previous order to a file. This file keeps
// track of the latest saved order, so that the dashboard can offer to restore it.

// SavedOrder returns the latest saved replica order, or nil if there is none.
func (a *Administrator) SavedOrder() *command.SavedOrder { return a.dashboard.savedOrder.Load() }

// offerOrderSavedBy updates SavedOrder once the run of p has started, if that run has saved an order.
func (a *Administrator) offerOrderSavedBy(p *Plan) {
	file := p.election.orderFile
	if file == nil {
		return
	}

	a.dashboard.savedOrder.Store(&command.SavedOrder{
		What:       p.election.previousOrder.What,
		File:       file.Path,
		Partitions: p.election.previousOrder.Partitions,
		Earlier:    a.SavedOrder(),
	})
}

// savedOrderPollInterval is how often the dashboard looks for an order saved by another kstate process.
const savedOrderPollInterval = 3 * time.Second

// WatchSavedOrders keeps SavedOrder up to date with the files that any kstate process saves for this
// cluster. It polls in the background until a.Ctx is done.
func (a *Administrator) WatchSavedOrders() {
	// Every draft begins by reading the cluster's ID. This one serves no other purpose.
	clusterID := a.Planner.newDraftAllowingKRaft("", "").plan.ClusterID

	newest := order.NewestVersion(clusterID)
	a.dashboard.savedOrder.Store(order.Newest(clusterID))
	go a.pollSavedOrders(clusterID, newest)
}

// pollSavedOrders updates SavedOrder whenever the cluster's newest order file is no longer the loaded one.
// That is also how the dashboard learns that a run has finished, whichever process started it.
func (a *Administrator) pollSavedOrders(clusterID string, loaded order.Version) {
	tick := time.Tick(savedOrderPollInterval)
	for {
		select {
		case <-a.Ctx.Done():
			return
		case <-tick:
		}

		if newest := order.NewestVersion(clusterID); newest != loaded {
			loaded = newest
			a.dashboard.savedOrder.Store(order.Newest(clusterID))
		}
	}
}
