/* SPDX-License-Identifier: GPL-2.0 */
/* The services of this node, and their last changes. */
#ifndef _HB_SERVICES_H
#define _HB_SERVICES_H

#include <linux/types.h>
#include <linux/uidgid.h>

#include "node/node.h"
#include "service/deadline.h"
#include "wire/services.h"

struct hb_owner;

/* Number of changes that are kept for peers that have not heard of them */
#define HB_CHANGES_KEPT		64

/**
 * struct hb_served - what only this node knows of a service
 * @user: may report for the service, like root
 * @detect_us: time in which a process has to report, or 0
 * @deadline_us: time in which a request has to renew the state, or 0
 * @state: enum hb_service_state by the process, the unit or a script, whether
 *	there is a maintenance or not
 * @reason: enum hb_service_reason
 * @check_state: likewise by the renewals of the deadline, if there is one
 * @check_reason: its reason
 * @maintenance: an operator works on the service
 * @by_process: processes report for the service: one has done so, or there is a
 *	user, a detection time, a unit or a deadline
 * @listed: the service comes from the cluster file
 * @owner: this process, or NULL
 * @paid_ns: its registrations are paid for up to this time
 * @incarnation: number of its program, or 0
 * @phase: enum hb_service_phase of that program
 * @unit: systemd unit whose state the service has, or ""
 *
 * Writers of @user, @detect_us, @deadline_us, @by_process, @listed and @unit
 * also hold the namespace's lock. So either lock protects a reader of these.
 */
struct hb_served {
	kuid_t user;
	u32 detect_us;
	u32 deadline_us;
	u8 state;
	u8 reason;
	u8 check_state;
	u8 check_reason;
	bool maintenance;
	bool by_process;
	bool listed;
	struct hb_owner *owner;
	u64 paid_ns;
	u64 incarnation;
	u8 phase;
	char unit[HB_UNIT_MAX + 1];
};

/**
 * struct hb_stops - a process that has said "stop", and may register again
 * @first: its first incarnation for that service
 * @n: how often it has said so
 */
struct hb_stops {
	u64 first;
	u64 n;
};

/**
 * struct hb_report - what a follower says of a unit or a check
 * @state: enum hb_service_state; during a maintenance, it applies afterwards
 * @reason: enum hb_service_reason
 * @incarnation: number of the program, or 0
 * @phase: enum hb_service_phase
 */
struct hb_report {
	u8 state;
	u8 reason;
	u64 incarnation;
	u8 phase;
};

/**
 * struct hb_services - the services of a node
 * @lock: protects all that follows, their owners, and changes of the node's
 *	name; taken in softirq, under a peer's lock
 * @changes: number of the last change; read without @lock, too
 * @slot: the services as the peers know them, by their number
 * @served: the same services, by their number
 * @deadline: their deadlines, likewise
 * @stops: the last process that has stopped each service. An entry outlasts its
 *	service, which can come back with another number.
 * @log: the last changes, by the low bits of their number
 */
struct hb_services {
	spinlock_t lock;	/* protects all that follows */
	atomic64_t changes;
	struct hb_service slot[HB_SERVICES_MAX];
	struct hb_served served[HB_SERVICES_MAX];
	struct hb_deadline deadline[HB_SERVICES_MAX];
	struct hb_stops stops[HB_SERVICES_MAX];
	struct hb_service log[HB_CHANGES_KEPT];
};

/**
 * hb_service_log_event() - write an event about a service to the ring
 * @hn: the namespace
 * @node: name of the node that has the service
 * @id: its identity on the wire
 * @service: the service, after the change
 * @from: enum hb_service_state before
 *
 * Context: as hb_event_log(); the order is that of the calls.
 */
void hb_service_log_event(struct hb_net *hn, const char *node, u64 id,
			  const struct hb_service *service, u8 from);

/**
 * hb_services_new() - make the table of a node, if it has none
 * @hn: the node
 *
 * Context: process, under the namespace's lock.
 * Return: 0 or -ENOMEM.
 */
int hb_services_new(struct hb_net *hn);

/**
 * hb_services_free() - free the table of a node, if it has one
 * @hn: the node, whose peers are gone
 *
 * Context: process.
 */
void hb_services_free(struct hb_net *hn);

/**
 * hb_services_find() - look up a service
 * @hn: the node
 * @name: name of the service; "" finds an empty slot
 *
 * Context: process, under the namespace's lock.
 * Return: number of the service, or -1.
 */
int hb_services_find(struct hb_net *hn, const char *name);

/**
 * hb_services_state() - the state of a service, as the peers know it
 * @hn: the node
 * @name: name of the service, not empty
 *
 * Context: BH disabled; with or without a peer's lock.
 * Return: enum hb_service_state.
 */
u8 hb_services_state(struct hb_net *hn, const char *name);

/**
 * hb_services_report_name_locked() - the node gets another name, by which
 * events know its services
 * @hn: the node, which has a table of services
 * @begins: the node has just got its name; or else it is about to lose it
 *
 * Context: under the lock of the services. Follow up with hb_event_flush().
 */
void hb_services_report_name_locked(struct hb_net *hn, bool begins);

/**
 * hb_services_add() - add a service
 * @hn: the node, which has an empty slot
 * @name: name of the service
 * @served: the service
 *
 * Follow up with hb_news_spread().
 *
 * Context: process, under the namespace's lock.
 */
void hb_services_add(struct hb_net *hn, const char *name,
		     const struct hb_served *served);

/**
 * hb_services_set() - an operator says what became of a service
 * @hn: the node
 * @slot: number of the service
 * @state: enum hb_service_state; HB_SERVICE_STATE_NONE removes the service. If
 *	a process reports for the service, HB_SERVICE_STATE_UP only ends a
 *	maintenance.
 *
 * Follow up with hb_news_spread().
 *
 * Context: process, under the namespace's lock.
 */
void hb_services_set(struct hb_net *hn, u8 slot, u8 state);

/**
 * hb_services_report() - say what became of the unit of a service
 * @hn: the node
 * @slot: number of the service
 * @report: the report
 *
 * Follow up with hb_news_spread().
 *
 * Context: process, under the namespace's lock.
 */
void hb_services_report(struct hb_net *hn, u8 slot,
			const struct hb_report *report);
/* The same for its check, which knows no program */
void hb_services_report_check(struct hb_net *hn, u8 slot,
			      const struct hb_report *report);

/**
 * hb_services_update_locked() - tell what became of a service
 * @hn: the node
 * @slot: number of the service, whose struct hb_served has changed
 *
 * Writes an event if the peers have to know.
 *
 * Context: under &hb_services.lock.
 * Return: true if hb_news_spread() has to follow.
 */
bool hb_services_update_locked(struct hb_net *hn, u8 slot);

/**
 * hb_services_write() - write the changes that a peer has not heard of
 * @services: the services
 * @after: the last change that the peer has heard of
 * @from: last change when the peer began to listen. Of the changes before, it
 *	hears the last one of each service.
 * @now: CLOCK_MONOTONIC in ns
 * @letter: begun by hb_news_begin()
 * @room: the length that it may reach
 *
 * Context: softirq, or process with BH disabled.
 * Return: number of the last change in @letter.
 */
u64 hb_services_write(struct hb_services *services, u64 after, u64 from,
		      u64 now, struct hb_letter *letter, size_t room);

#endif /* _HB_SERVICES_H */
