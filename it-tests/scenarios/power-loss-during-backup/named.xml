<domainbackup mode='pull'>
  <server transport='unix' socket='/run/backup.sock'/>
  <disks><disk name='vda' type='file'><scratch file='/qf/vm/scratch'/></disk></disks>
</domainbackup>
