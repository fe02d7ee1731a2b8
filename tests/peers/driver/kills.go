package main

import (
	"fmt"
	"log"
	"math/rand/v2"
	"time"
)

const (
	kills     = 50
	auditRows = 100_000
	minSettle = 45 * time.Second // Longer than the timeout of a transaction.
	maxSettle = 5 * time.Minute
)

// An audit counts what is wrong. Order n uses row n of both tables, so one mistake cannot hide another.
type audit struct{ HeldUnits, UsedInOneTable, ChangedTotals, AcknowledgedButMissing, AppliedTwice int }

const auditQuery = `select sum(abs(s.held) + abs(m.held)), count(*) filter (where s.used <> m.used),
	count(*) filter (where s.free + s.held + s.used <> 1000000 or m.free + m.held + m.used <> 1000000 * sign(id % 10)),
	count(*) filter (where acknowledged.id is not null and least(s.used, m.used) < 1), count(*) filter (where greatest(s.used, m.used) > 1)
	from stock s join money m using (id) left join unnest($1::int[]) acknowledged (id) using (id)`

// measureKills returns whether all balances are right in the end.
func measureKills(s *side) bool {
	s.createDatabase(auditRows)
	s.exec("update money set free = 0 where id % 10 = 0") // These orders need a compensation.
	s.coordinator = startServer(s.server, s.name)
	var acknowledged []int
	lastBegun, serverKills := 0, 0
	launch := func() {
		s.startApplication()
		s.startLoad(4, lastBegun+1)
	}
	awaitOrders := func() {
		before := s.app.progress()
		await("orders of "+s.name, func() bool { return s.app.progress() >= before+10 })
	}
	launch()
	for kill := 1; kill <= kills; kill++ {
		awaitOrders()
		time.Sleep(rand.N(300 * time.Millisecond))
		if s.coordinator != nil && kill%5 == 3 {
			serverKills++
			s.coordinator.kill()
			s.coordinator = startServer(s.server, s.name)
		} else {
			s.app.kill()
			<-s.app.replies
			acknowledged, lastBegun = append(acknowledged, s.app.acknowledged...), s.app.lastBegun
			launch()
		}
		log.Printf("%s: kill %d", s.name, kill)
	}
	awaitOrders()
	s.stopLoad()
	acknowledged = append(acknowledged, s.app.acknowledged...)
	if s.app.lastBegun > auditRows {
		log.Fatal("the orders have exceeded the rows of the audit")
	}
	var found audit
	var lastChange time.Duration
	stopped := time.Now()
	for time.Since(stopped) < minSettle || found != (audit{}) && time.Since(stopped) < maxSettle {
		if now := s.query[audit](auditQuery, acknowledged); now != found {
			found, lastChange = now, time.Since(stopped)
			log.Printf("%s after %.0f s: %+v", s.name, lastChange.Seconds(), found)
		}
		time.Sleep(3 * time.Second)
	}
	used := s.query[struct{ Stock, Money int }]("select (select sum(used) from stock), (select sum(used) from money)")
	fmt.Printf("%s: %d kills (%d of the server), %d orders begun, %d acknowledged, used %+v, waited %.0f s, last change after %.0f s: %+v\n",
		s.name, kills, serverKills, s.app.lastBegun, len(acknowledged), used, time.Since(stopped).Seconds(), lastChange.Seconds(), found)
	s.app.kill()
	s.coordinator.kill()
	return found == audit{}
}
