// SPDX-License-Identifier: MIT OR GPL-2.0-only
#include "frame.h"

enum { ETHER_LEN = 14, IP4_LEN = 20, IP6_LEN = 40, UDP_LEN = 8, ARP_LEN = 28, SOLICIT_LEN = 24, ADVERT_LEN = 32 };
enum { TYPE_IP4 = 0x0800, TYPE_ARP = 0x0806, TYPE_VLAN = 0x8100, TYPE_IP6 = 0x86dd, TYPE_QINQ = 0x88a8 };
enum { PROTO_UDP = 17, PROTO_ICMP6 = 58, ICMP6_SOLICIT = 135, ICMP6_ADVERT = 136 };

static u64 sum(const u8 *data, size_t len)
{
	u64 total = 0;

	for (size_t i = 0; i < len; i++)
		total += i % 2 ? data[i] : (u64)data[i] << 8;
	return total;
}

static void put_checksum(u8 *to, u64 total)
{
	while (total >> 16)
		total = (total & 0xffff) + (total >> 16);
	/* To UDP, zero means "no checksum"; all ones is the same value. */
	cras_put(to, 2, total == 0xffff ? total : ~total);
}

static u8 *put_ethernet(u8 *out, const u8 *from, const u8 *to, u16 type)
{
	memcpy(out, to, 6);
	memcpy(out + 6, from, 6);
	cras_put(out + 12, 2, type);
	return out + ETHER_LEN;
}

static u8 *put_ip4(u8 *out, const u8 *from, const u8 *to, size_t len)
{
	memset(out, 0, IP4_LEN);
	out[0] = 0x45;
	cras_put(out + 2, 2, IP4_LEN + len);
	out[6] = 0x40; /* don't fragment */
	out[8] = 64;
	out[9] = PROTO_UDP;
	memcpy(out + 12, from, 4);
	memcpy(out + 16, to, 4);
	put_checksum(out + 10, sum(out, IP4_LEN));
	return out + IP4_LEN;
}

static u8 *put_ip6(u8 *out, const u8 *from, const u8 *to, u8 protocol, size_t len)
{
	cras_put(out, 4, 0x60000000);
	cras_put(out + 4, 2, len);
	out[6] = protocol;
	out[7] = 255; /* NDP accepts no other hop limit */
	memcpy(out + 8, from, 16);
	memcpy(out + 24, to, 16);
	return out + IP6_LEN;
}

size_t cras_frame_udp(u8 *out, const u8 *mac, const struct cras_target *target, const u8 *payload, size_t len)
{
	bool v4 = target->ip_version == 4;
	size_t addresses = v4 ? 8 : 32, total = UDP_LEN + len;
	u8 *ip = put_ethernet(out, mac, target->next_hop, v4 ? TYPE_IP4 : TYPE_IP6);
	u8 *udp = v4 ? put_ip4(ip, target->local_ip, target->remote_ip, total) :
		       put_ip6(ip, target->local_ip, target->remote_ip, PROTO_UDP, total);

	cras_put(udp, 2, target->local_port);
	cras_put(udp + 2, 2, target->remote_port);
	cras_put(udp + 4, 2, total);
	cras_put(udp + 6, 2, 0);
	memcpy(udp + UDP_LEN, payload, len);
	/* Both IP headers end with the addresses of the pseudo-header. */
	put_checksum(udp + 6, sum(udp - addresses, addresses + total) + PROTO_UDP + total);
	return (size_t)(udp - out) + total;
}

static const u8 arp_request[] = { 0, 1, 8, 0, 6, 4, 0, 1 };

/* A request, up to the sender's addresses. */
static u8 *put_arp(u8 *out, const u8 *from, const u8 *to, const u8 *ip)
{
	u8 *arp = put_ethernet(out, from, to, TYPE_ARP);

	memcpy(arp, arp_request, sizeof(arp_request));
	memcpy(arp + 8, from, 6);
	memcpy(arp + 14, ip, 4);
	return arp;
}

size_t cras_frame_announcement(u8 *out, const u8 *mac, const struct cras_target *target)
{
	u8 *arp = put_arp(out, mac, target->next_hop, target->local_ip);

	memset(arp + 18, 0, 6);
	memcpy(arp + 24, target->local_ip, 4);
	return ETHER_LEN + ARP_LEN;
}

static size_t arp_reply(u8 *out, const u8 *mac, const u8 *ip, const struct cras_packet *packet)
{
	const u8 *in = packet->data;
	u8 *arp;

	if (packet->ethertype != TYPE_ARP || packet->len < ARP_LEN || memcmp(in, arp_request, sizeof(arp_request)) ||
	    memcmp(in + 24, ip, 4))
		return 0;

	arp = put_arp(out, mac, packet->source_mac, ip);
	arp[7] = 2; /* reply */
	memcpy(arp + 18, in + 8, 10); /* the requester's MAC and IP addresses */
	return ETHER_LEN + ARP_LEN;
}

static size_t neighbour_advert(u8 *out, const u8 *mac, const u8 *ip, const struct cras_packet *packet)
{
	const u8 *in = packet->data;
	u8 *icmp;

	/* A solicitation from :: is duplicate address detection, and no peer of ours. */
	if (packet->ethertype != TYPE_IP6 || packet->len < IP6_LEN + SOLICIT_LEN || in[6] != PROTO_ICMP6 ||
	    in[7] != 255 || !sum(in + 8, 16) || in[IP6_LEN] != ICMP6_SOLICIT || memcmp(in + IP6_LEN + 8, ip, 16))
		return 0;

	icmp = put_ip6(put_ethernet(out, mac, packet->source_mac, TYPE_IP6), ip, in + 8, PROTO_ICMP6, ADVERT_LEN);
	memset(icmp, 0, ADVERT_LEN);
	icmp[0] = ICMP6_ADVERT;
	icmp[4] = 0x60; /* solicited, override */
	memcpy(icmp + 8, ip, 16);
	icmp[24] = 2; /* option: target link-layer address, 8 bytes */
	icmp[25] = 1;
	memcpy(icmp + 26, mac, 6);
	put_checksum(icmp + 2, sum(icmp - 32, 32 + ADVERT_LEN) + PROTO_ICMP6 + ADVERT_LEN);
	return ETHER_LEN + IP6_LEN + ADVERT_LEN;
}

size_t cras_frame_neighbour_reply(u8 *out, const u8 *mac, const struct cras_target *target,
				  const struct cras_packet *packet)
{
	return target->ip_version == 4 ? arp_reply(out, mac, target->local_ip, packet) :
					 neighbour_advert(out, mac, target->local_ip, packet);
}

void cras_packet_untag(struct cras_packet *packet)
{
	while ((packet->ethertype == TYPE_VLAN || packet->ethertype == TYPE_QINQ) && packet->len >= 4) {
		packet->ethertype = (u16)cras_get(packet->data + 2, 2);
		packet->data += 4;
		packet->len -= 4;
	}
}

const u8 *cras_packet_udp(const struct cras_packet *packet, size_t *len)
{
	const u8 *in = packet->data;
	size_t header, total;

	if (packet->ethertype == TYPE_IP4 && packet->len >= IP4_LEN && in[9] == PROTO_UDP)
		header = (size_t)(in[0] & 0xf) * 4;
	else if (packet->ethertype == TYPE_IP6 && packet->len >= IP6_LEN && in[6] == PROTO_UDP)
		header = IP6_LEN;
	else
		return NULL;

	if (packet->len < header + UDP_LEN)
		return NULL;
	total = cras_get(in + header + 4, 2);
	if (total < UDP_LEN || total > packet->len - header)
		return NULL;
	*len = total - UDP_LEN;
	return in + header + UDP_LEN;
}
