/* A simulated libobmm: each MiB of physical memory is one region. */
int obmm_query_memid_by_pa(unsigned long address, unsigned long *memid, unsigned long *offset)
{
    *memid = address >> 20;
    *offset = address & 0xfffff;
    return 0;
}
